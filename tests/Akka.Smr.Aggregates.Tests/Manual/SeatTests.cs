using Akka.Smr.Aggregates.Testing;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual;

public sealed class SeatTests
{
    [Fact]
    public void Only_an_unpaid_reservation_expires()
    {
        var unpaid = AggregateTest.Of<Seat>("17 C");
        unpaid.When(new Reserve("ann"));
        Assert.Equal([new Expired()], unpaid.AdvanceTime(TimeSpan.FromMinutes(5)).Single().Events);

        var paid = AggregateTest.Of<Seat>("17 D");
        paid.When(new Reserve("bob"));
        paid.Answer(new ChargeCard("bob"), new CardCharged("receipt"));
        Assert.Empty(paid.AdvanceTime(TimeSpan.FromMinutes(5)));
    }
}
