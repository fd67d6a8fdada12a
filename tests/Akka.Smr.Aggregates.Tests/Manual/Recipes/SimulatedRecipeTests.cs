using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Projections;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Regions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

/// <summary>Runs the recipes that need repeated deliveries or a rollout, which a simulated cluster provides.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class SimulatedRecipeTests
{
    private const int Scans = 40;

    private static readonly SimulatedClusterSettings OneNode = new() { Nodes = 1 };

    [Fact]
    public void Outbox_publishes_in_order_after_an_outage_and_a_crash_and_repeats_a_message_only_with_its_id()
    {
        var broker = new Broker { IsDown = true };
        var depots = Enumerable.Range(0, Scans).Select(static number => $"d{number}").ToList();

        SimulatedCluster.RunRegions(seeds: 1, [Parcels(broker)], Script, OneNode);

        Assert.Equal(depots.Select(static depot => new ParcelArrived("p", depot)), broker.Got.Distinct().Select(static one => one.Message));
        Assert.Equal(2 * Scans, broker.Got.Count);

        void Script(SimulatedRegions cluster)
        {
            cluster.World.LostEffectAnswers = 1;
            depots.ForEach(depot => cluster.Ask<object?>("parcels", "p", new Scan(depot)));
            cluster.Kill("n1");
            broker.IsDown = false;
            cluster.Restart("n1");
            cluster.RunUntil(() => broker.Got.Distinct().Count() >= Scans);
        }
    }

    [Fact]
    public void Reaction_takes_effect_once_and_continues_after_a_refusal() => SimulatedCluster.RunRegions(
        seeds: 1,
        [Parcels(new Broker()).WithSubscriber(static smr => new Arrivals(smr)), AggregateTest.Region<Depot>("depots")],
        static cluster =>
        {
            for (var number = 0; number <= Scans; number++)
            {
                cluster.Ask<object?>("parcels", $"p{number}", new Scan(number == 0 ? "closed" : "north"));
                cluster.Await(static smr => smr.Projection("arrivals").WaitUntilCurrent());
            }

            Assert.Equal(Scans, cluster.Ask<int>("depots", "north", new GetCount()));
        },
        OneNode);

    [Fact]
    public void Event_changes_its_shape_in_a_rollout_that_can_be_rolled_back() => Assert.Null(Record.Exception(TruckRollout.Simulate));

    private static TestedRegion Parcels(Broker broker) =>
        AggregateTest.Region<Parcel>("parcels", effects: new EffectHandlers().Add(new Relay(broker)).ToProps());

    public sealed record Received;

    public sealed record GetCount;

    public sealed class Depot : Aggregate<int>
    {
        public Depot()
        {
            Command<Receive>((_, _) => Id == "closed" ? Refuse("The depot is closed.") : Persist(new Received()));
            Event<Received>(static (count, _) => count + 1);
            Query<GetCount>(static count => count);
        }
    }

    private sealed class Broker : IBroker
    {
        public bool IsDown { get; set; }

        public List<(string Id, object Message)> Got { get; } = [];

        public Task Publish(object message, string messageId, CancellationToken cancellationToken)
        {
            if (IsDown)
                return Task.FromException(new IOException("The broker is down."));
            Got.Add((messageId, message));
            return Task.CompletedTask;
        }
    }
}
