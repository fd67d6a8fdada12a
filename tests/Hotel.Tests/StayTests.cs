using Akka.Smr.Aggregates.Testing;
using Xunit;

namespace Hotel.Tests;

/// <summary>Tests one aggregate without a cluster. Commands, events and the state are serialized as they are in production.</summary>
public sealed class StayTests
{
    private static readonly Guid Ann = Guid.NewGuid();

    [Fact]
    public void Guest_can_check_out_only_after_paying_the_exact_bill()
    {
        var stay = AggregateTest.Of<Stay>().Given(new CheckedIn(Ann, 101), new Charged(9000), new Paid(4000));

        Assert.Equal("5000 cents are due.", stay.When(new CheckOut()).Refusal);
        Assert.Equal("Only 5000 cents are due.", stay.When(new Pay(5001)).Refusal);
        Assert.Equal([new Paid(5000)], stay.When(new Pay(5000)).Events);
        Assert.Equal([new CheckedOut(Ann, 9000)], stay.When(new CheckOut()).Events);
    }

    [Fact]
    public void Stay_takes_charges_only_between_check_in_and_checkout()
    {
        var stay = AggregateTest.Of<Stay>();
        Assert.Equal(new Missing(), stay.When(new Charge(100)).RefusalValue);

        stay.When(new CheckIn(Ann, 101));
        stay.When(new CheckOut());

        Assert.Equal("The guest has checked out.", stay.When(new Charge(100)).Refusal);
        Assert.Equal("The stay has begun already.", stay.When(new CheckIn(Ann, 102)).Refusal);
    }
}
