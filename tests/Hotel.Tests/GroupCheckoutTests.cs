using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Calls;
using Akka.Smr.TestKit;
using Xunit;

namespace Hotel.Tests;

public sealed class GroupCheckoutTests
{
    private static readonly Guid Ann = IdOf(100);

    /// <summary>Runs the saga without a cluster. The test passes each call to the stay, and the stay's outcome back to the saga.</summary>
    [Fact]
    public void Unpaid_stay_is_reported_and_the_other_is_checked_out()
    {
        var (paid, unpaid) = (IdOf(1), IdOf(2));
        var stays = new Dictionary<string, AggregateTest>
        {
            [paid.ToString()] = AggregateTest.Of<Stay>().Given(new CheckedIn(Ann, 101)),
            [unpaid.ToString()] = AggregateTest.Of<Stay>().Given(new CheckedIn(Ann, 102), new Charged(700)),
        };
        var saga = AggregateTest.Of<GroupCheckout>();

        saga.When(new StartCheckout([paid, unpaid, paid]));
        while (saga.Calls is [AggregateCall call, ..])
            saga.Answer(call, stays[call.Id].When(call.Command));

        var state = saga.State<CheckoutState>();
        Assert.Empty(state.Pending);
        Assert.Equal([paid], state.Closed);
        Assert.Equal([new StayRefused(unpaid, "700 cents are due.")], state.Refused);
    }

    /// <summary>Runs three complete nodes in virtual time. A repeated call would be refused, because its guest has checked out.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public void Each_stay_is_checked_out_once_although_all_nodes_crash() => SimulatedCluster.RunRegions(
        seeds: 1,
        [AggregateTest.Region<Stay>(Stay.Region), AggregateTest.Region<GroupCheckout>(GroupCheckout.Region)],
        cluster =>
        {
            var stays = Enumerable.Range(1, 20).Select(IdOf).ToArray();
            foreach (var stay in stays)
                cluster.Ask<object?>(Stay.Region, stay.ToString(), new CheckIn(Ann, 101));

            cluster.Ask<object?>(GroupCheckout.Region, "choir", new StartCheckout(stays));
            Assert.NotEmpty(cluster.Ask<CheckoutState>(GroupCheckout.Region, "choir", new GetCheckout()).Pending);
            foreach (var node in cluster.Nodes)
                cluster.Kill(node);

            cluster.Eventually("All stays are closed", all =>
                Assert.Equal(stays, all.Query<CheckoutState>(GroupCheckout.Region, new GetCheckout())["choir"].Closed.Order()));
        });

    // A simulation repeats only if its ids do.
    private static Guid IdOf(int number) => new(number, 0, 0, new byte[8]);
}
