using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>Tests that a shard whose event handler computes another state names the runtime of the logged decision.</summary>
[Trait("Clock", "Virtual")]
public sealed class ChangedRuntimeTests
{
    private const string OneNode = "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1, shards = 1";

    [Theory]
    [InlineData("", 11, 12, "was computed on .NET 11, and this node runs .NET 12")]
    [InlineData("", 12, 13, "was computed on .NET 12, and this node runs .NET 13")]
    [InlineData("akka.smr-upgrade.hold-feature-level = 10", 12, 13, "was probably computed on .NET 11")]
    [InlineData("", 12, 12, null)]
    public void Replay_names_only_another_runtime_and_a_handler_with_the_old_results_continues(
        string config, int before, int after, string? cause) => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 1, OneNode, config);
        Start(before, error: 0);
        region.Ask<int>("a", new Park(7));

        region.Kill("n1");
        Start(after, error: 1);

        var status = region.StatusOf(1, "n1");
        Assert.Equal(ReplicaFault.Diverged, status.FaultKind);
        if (cause is null)
            Assert.DoesNotContain(".NET", status.Fault, StringComparison.Ordinal);
        else
            Assert.Contains(cause, status.Fault, StringComparison.Ordinal);
        region.Kill("n1");
        Start(after, error: 0);
        Assert.Equal(7, region.Ask<int>("a", new Park(1)));

        void Start(int runtime, int error)
        {
            world["n1"].Install(overrides: null, ActorSystemSetup.Create(new NodePlatform(PlatformData.None) { Runtime = runtime }));
            region.Aggregate = Props.Create(() => new Garage(error));
            region.Start("n1");
            world.RunFor(TimeSpan.FromSeconds(10));
        }
    });

    internal sealed record Park(int Hours);

    internal sealed record Parked(int Hours);

    /// <summary>The error stands for a runtime that rounds differently.</summary>
    internal sealed class Garage : Aggregate<int>
    {
        public Garage(int error)
            : base(0)
        {
            Command<Park>((hours, park) => Persist(new Parked(park.Hours)).Reply(_ => hours));
            Event<Parked>((hours, parked) => hours + parked.Hours + error);
        }
    }
}
