using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Subscribers;

/// <summary>Runs a subscriber that copies numbers to another region, as the test of an application does.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class SubscriberSimulationTests
{
    private const int Count = 40;

    [Fact]
    public void Subscriber_that_passes_the_key_on_takes_effect_once() => Run(usesKey: true);

    [Fact]
    public void Subscriber_that_ignores_the_key_fails_without_any_fault() =>
        Assert.Contains("each number is copied once", Assert.ThrowsAny<SimulationException>(() => Run(usesKey: false)).Message);

    private static void Run(bool usesKey) => SimulatedCluster.RunRegions(
        seeds: 1,
        [AggregateTest.Region<Ledger>("orders").WithSubscriber(smr => new Copier(smr, usesKey)), AggregateTest.Region<Ledger>("copies")],
        cluster =>
        {
            for (var number = 0; number < Count; number++)
            {
                cluster.Ask<int>("orders", "a", new Add(number));
                cluster.Await(static smr => smr.Projection("copier").WaitUntilCurrent());
            }

            cluster.Always(
                "each number is copied once",
                static all => all.Query<Regions.History>("copies", new GetHistory())["a"].Numbers
                    .SequenceEqual(Enumerable.Range(0, Count)));
        },
        new SimulatedClusterSettings { Nodes = 1 });

    private sealed class Copier(Smr smr, bool usesKey) : EventSubscriber("copier", StartAt.Beginning)
    {
        public override async Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
        {
            foreach (var e in events)
            {
                var (command, options) = (new Add(((Added)e.Event).Number), new AggregateCallOptions { Key = usesKey ? e.Key : null });
                (await smr.Aggregates("copies").Execute(e.AggregateId, command, options, cancellationToken)).ValueOrThrow();
            }
        }
    }
}
