using Akka.Smr.Aggregates.Testing;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual;

public class SeatTests
{
    [Fact]
    public void Unpaid_reservation_expires()
    {
        var seat = AggregateTest.Of<Seat>("17 C").Given(new Reserved("ann", DateTimeOffset.UnixEpoch));
        Assert.Equal("17 C is taken.", seat.When(new Reserve("bob")).Refusal);

        seat = AggregateTest.Of<Seat>("17 D");
        seat.When(new Reserve("bob"));
        Assert.Equal([new ChargeCard("bob")], seat.Calls);
        Assert.Equal([new Expired()], seat.AdvanceTime(TimeSpan.FromMinutes(5)).Single().Events);
    }
}
