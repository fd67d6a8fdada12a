using System.Text.RegularExpressions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Pins the counts of the architecture page, except those of the journal, whose actors differ in a simulation.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class CommandCostTests
{
    private const string RareHeartbeats = """
        shards = 3, beacon-interval = 5 s, away-after = 20 s, replace-after = 1 h
        group.raft { heartbeat-interval = 1 s, election-timeout-min = 3 s, election-timeout-max = 5 s }
        """;

    private static readonly (string What, int Count, Regex Line)[] Counted =
    [
        ("messages between nodes", 8, new(" frame ")),
        ("flushes", 3, new(" journal flush$")),
        ("region and proxy", 4, new(" tell /system/smr-(region|proxy)-")),
        ("replicas", 17, new(" tell /system/smr-replica-[^/]* ")),
        ("state machines", 4, new(" tell .*/machine-")),
        ("feeds", 3, new(" tell .*/feed-")),
        ("marks", 3, new(" tell /system/smr-marks-")),
        ("batching", 22, new(" tell /system/smr-post ")),
        ("Akka.Remote", 40, new(" tell /system/(endpointManager|transports)")),
    ];

    [Fact]
    public void Command_from_the_node_of_a_follower_takes_the_documented_steps() => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, RareHeartbeats).StartAll();
        region.Ask<int>("a", new Add(1));
        var shard = region.RunAdmin(static client => client.Plan()).Slices[Slices.Of("a")];
        var follower = region.Nodes.First(node => node != region.StatusOf(shard, "n1").Leader);

        // A heartbeat or a timer only adds steps, so the command with the fewest had none beside it.
        var fewest = Enumerable.Range(0, 8).Select(_ => StepsOfCommand()).MinBy(static lines => lines.Count)!;

        Assert.Equal(
            Counted.Select(static kind => (kind.What, kind.Count)), Counted.Select(kind => (kind.What, fewest.Count(kind.Line.IsMatch))));

        List<string> StepsOfCommand()
        {
            world.RunFor(TimeSpan.FromMilliseconds(170));
            var before = world.Trace.Lines.Count;
            region.Ask<int>("a", new Add(1), follower);
            world.RunFor(TimeSpan.FromMilliseconds(30));
            return [.. world.Trace.Lines.Skip(before)];
        }
    },
    keepsText: true);
}
