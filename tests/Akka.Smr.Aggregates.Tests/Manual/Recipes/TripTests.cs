using Akka.Actor;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Calls;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

public sealed class TripTests
{
    private readonly AggregateTest _trip = AggregateTest.Of<Trip>("t1");

    [Fact]
    public void Taken_room_frees_the_seat()
    {
        _trip.When(new BookTrip("12A", "301", "van"));
        _trip.Answer(_trip.Calls[0], null);
        _trip.Refuse(new AggregateCall("rooms", "301", new Claim("t1")), new Taken());
        Assert.Equal([new AggregateCall("seats", "12A", new Free("t1"))], _trip.Calls);
    }

    [Fact]
    public void Seat_that_is_claimed_after_the_deadline_is_freed()
    {
        _trip.When(new BookTrip("12A", "301", "van"));
        _trip.Answer(_trip.Calls[0], new Status.Failure(new TimeoutException()));
        _trip.AdvanceTime(TimeSpan.FromMinutes(15));
        _trip.Answer(_trip.Calls[0], null);
        Assert.Equal([new AggregateCall("seats", "12A", new Free("t1"))], _trip.Calls);
    }
}
