using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Calls;
using Akka.Smr.Extensibility;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.LargeStates;

/// <summary>Tests each path of a state that exceeds a frame, and also a shard's whole log. The caller's node n4 has only a proxy.</summary>
[Trait("Clock", "Virtual")]
public sealed class LargeStateWorldTests
{
    private const string Region = "orders";
    private const string Id = "large";
    private const int Letters = 1_100_000;

    private const string SmallLog =
        "group.raft { max-log-bytes = 1 MiB, max-uncommitted-bytes = 256 KiB, snapshot-after-bytes = 256 KiB, trailing-bytes = 16 KiB }";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);
    private static readonly string Stroke = Picture.StrokeOf(Letters);

    private readonly StrongBox<int> _ink = new();

    [Fact]
    public void Every_kind_of_read_returns_a_state_that_exceeds_a_frame() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world, "past-states = 5 m");
        var smr = Smr.Get(world["n4"].System);
        var client = smr.Aggregates(Region);
        var keyed = new AggregateCallOptions { Key = "first" };

        AssertStroke(Await(client.Execute<Picture>(Id, new DrawAndShow(Letters), keyed)).Value);
        AssertStroke(Await(client.Execute<Picture>(Id, new DrawAndShow(Letters), keyed)).Value);
        Assert.All(region.Nodes, node => AssertStroke(region.Ask<Picture>(Id, new GetPicture(), node)));
        AssertStroke(Await(client.Query<Picture>(Id, new GetPicture())).Value);
        AssertStroke(Await(Smr.Get(world["n1"].System).Aggregates(Region).QueryAt<Picture>(Id, new GetPicture(), sequence: 1)).Value);
        AssertStroke(Await(smr.ReadTogether((Region, Id, new GetPicture()), (Region, "other", new GetPicture()))).Replies[0]);
        AssertStroke(Await(smr.ReadTogetherAt(Await(smr.CurrentStamp(Region)).Value, (Region, Id, new GetPicture()))).Replies[0]);
        var report = region.Ask<AggregateReport>(Id, new SmrQuery(new InspectAggregate(), ReadConsistency.Linearizable), "n4");
        Assert.Contains(Stroke, report.State, StringComparison.Ordinal);

        T Await<T>(Task<T> task) => world.RunUntil(task, Long);
    });

    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    public void State_that_exceeds_the_log_is_locked_moved_rebuilt_and_imported(string state) => SimulatedWorld.Run(2, world =>
    {
        var region = Start(world, $"state = {state}\nawake-aggregates = 1\n{SmallLog}");
        var smr = Smr.Get(world["n4"].System);
        AssertStroke(region.Ask<Picture>(Id, new DrawAndShow(Letters), "n4"));

        var others = Enumerable.Range(0, 8).Select(static number => $"other-{number}");
        var signing = others.Prepend(Id).Aggregate(smr.Transaction(), static (steps, id) => steps.Execute(Region, id, new Sign('b')));
        Assert.Equal(SmrOutcome.Done, world.RunUntil(signing.Commit(), Long).Outcome);

        var from = region.RunAdmin(static admin => admin.Plan()).Slices[Slices.Of(Id)];
        region.RunAdmin(admin => admin.Merge(from, into: 3 - from));
        region.Until(plan => plan.SlicesOf(from).Count == 0, Long);
        AssertStroke(region.Ask<Picture>(Id, new GetPicture(), "n4"));

        Import(region, EntityMessages.Encode(smr.System.Serialization, new ImportEvents(7, []) { Snapshot = new Picture([Stroke]) }));
        _ink.Value = 1;
        var rebuild = smr.Aggregates(Region).RebuildOne(Id, version: 1, new RebuildOptions { DryRun = false });
        Assert.Equal(RebuildOutcome.Rebuilt, world.RunUntil(rebuild, Long).Outcome);

        world.RunFor(TimeSpan.FromSeconds(5));
        foreach (var node in region.Nodes.Take(3))
        {
            var local = new SmrQuery(new GetPicture(), ReadConsistency.Local);
            AssertStroke(region.Ask<Picture>("imported", local, node));
            Assert.Equal([Picture.StrokeOf(Letters, ink: 1)], region.Ask<Picture>(Id, local, node).Strokes);
        }
    });

    private static void AssertStroke(object? picture) => Assert.Equal([Stroke], Assert.IsType<Picture>(picture).Strokes);

    /// <summary>Sends an import in parts. A part after a gap, a duplicate and an early attempt to run it change nothing.</summary>
    private static void Import(SimulatedRegion region, byte[] import)
    {
        const int Part = 100_000;
        var run = new ImportPart(Hash: 1, import.Length, Offset: 0, Bytes: default);

        Assert.Equal((0, Part, Part, ImportPart.Incomplete), (Send(Part), Send(0), Send(0), Ask(run)));
        for (var offset = Part; offset < import.Length; offset += Part)
            Assert.Equal(Math.Min(offset + Part, import.Length), Send(offset));
        Assert.Equal((7, 0, ImportPart.Incomplete), (Ask(run), Ask(run with { Length = 0 }), Ask(run)));

        long Send(int offset) => Ask(run with { Offset = offset, Bytes = import.AsMemory(offset, Math.Min(Part, import.Length - offset)) });

        long Ask(ImportPart part) => region.Ask<long>("imported", part, "n4");
    }

    private SimulatedRegion Start(SimulatedWorld world, string settings)
    {
        var region = new SimulatedRegion(world, nodes: 4, settings) { Aggregate = Props.Create<Drawing>(_ink) };
        foreach (var node in region.Nodes.Take(3))
            region.Start(node);
        region.Until(static plan => plan.IsFounded, Long);
        region.StartProxy("n4");
        world.RunFor(TimeSpan.FromSeconds(3));
        return region;
    }
}
