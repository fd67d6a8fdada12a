using Akka.Actor;
using Akka.Smr.Model.Health;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Scenarios.Zones;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Scenarios.Disks;

public sealed class FullHeapTests
{
    // A key takes about 200 bytes, so 60 keys are a tenth of this heap.
    private const long Limit = 120_000;

    [Fact]
    public void Keys_degrade_the_health_and_are_then_rejected_while_other_requests_go_on() => SimulatedWorld.Run(1, world =>
    {
        var group = new ZoneWorld(world, "a1");
        world["a1"].Heap.Collect(Limit * 60 / 100, Limit);
        Send(group, "first");
        Assert.Equal(HealthLevel.Healthy, VerdictOf(group, "a1").Level);

        var (accepted, rejected) = Fill(world, group);

        Assert.InRange(accepted, 60, 140);
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.Overloaded), (rejected.Outcome, rejected.Rejection));
        Assert.Contains($"{accepted + 1} idempotency keys take", rejected.Detail, StringComparison.Ordinal);
        Assert.True(VerdictOf(group, "a1") is { Level: HealthLevel.Degraded, Problems: [{ State: "is low on memory" }] });
        Assert.Contains("counter a1 memory_full 1", BadDiskTests.Measure("smr.storage.problem"));
        Assert.Equal(1, Send(group, "first").Value);
        group.Write("a1");
        Assert.Equal(accepted + 2, group.Await(group["a1"].Query<Counted>(new GetCount())).Value!.Count);

        // The collector has seen the keys that the next process loads, so they do not count twice.
        Assert.True(group.Await(group["a1"].TakeSnapshot()).IsDone);
        group.Start("a1");
        world["a1"].Heap.Collect(Limit * 81 / 100, Limit);
        Assert.Equal(1, Send(group, "first").Value);
        Assert.Equal(SmrRejection.Overloaded, Send(group, "after the restart").Rejection);
        group.Start("a1");
        world["a1"].Heap.Collect(Limit * 75 / 100, Limit);
        Assert.True(Send(group, "in a smaller host").IsDone);
    });

    [Fact]
    public void Expired_keys_make_room_although_every_command_has_a_key() => SimulatedWorld.Run(2, world =>
    {
        var group = new ZoneWorld(world, "a1", "idempotency-key-retention = 60 s");
        world["a1"].Heap.Collect(Limit * 60 / 100, Limit);
        Assert.Equal(SmrRejection.Overloaded, Fill(world, group).Rejected.Rejection);

        world.RunFor(Seconds(62));

        Assert.All(Enumerable.Range(0, 40), number => Assert.True(Send(group, $"later {number}").IsDone));
        Assert.False(group.StatusOf("a1").Storage!.IsMemoryFull);
    });

    [Fact]
    public void Host_that_fills_the_heap_gets_a_warning_and_is_not_blocked() => SimulatedWorld.Run(3, world =>
    {
        var group = new ZoneWorld(world, "a1");
        world["a1"].Heap.Collect(Limit * 90 / 100, Limit);

        for (var number = 0; number < 10; number++)
        {
            Assert.True(Send(group, $"{number}").IsDone);
            world.RunFor(Seconds(0.1));
        }

        Assert.Equal(HealthLevel.Degraded, VerdictOf(group, "a1").Level);
        Assert.Contains("other objects of the host", group.StatusOf("a1").Storage!.MemoryWarning, StringComparison.Ordinal);
        world["a1"].Heap.Collect(Limit / 2, Limit);
        Assert.Equal(HealthLevel.Healthy, VerdictOf(group, "a1").Level);
    });

    [Fact]
    public void Leader_rejects_keys_only_while_a_majority_lacks_memory() => SimulatedWorld.Run(4, world =>
    {
        string[] nodes = ["a1", "a2", "a3"];
        var group = new ZoneWorld(world, string.Join(' ', nodes));
        var followers = Array.FindAll(nodes, node => node != group.Leader);
        world[followers[0]].Heap.Collect(9_000, limit: 10_000);
        Assert.True(Fill(world, group, max: 20).Rejected.IsDone);

        world[followers[1]].Heap.Collect(9_000, limit: 10_000);
        Assert.Equal(SmrRejection.Overloaded, Fill(world, group, max: 10, prefix: "more").Rejected.Rejection);

        world[followers[1]].Heap.Collect(9_000, limit: 100_000);
        world.RunFor(Seconds(2));
        Assert.True(Send(group, "again").IsDone);
    });

    [Fact]
    public void Deletion_is_accepted_with_a_new_key() => SimulatedWorld.Run(5, world =>
    {
        var group = new SimulatedGroup(world, "text", Props.Create<Text>(), ["n1"]);
        group.Start();
        var client = Smr.Get(world["n1"].System).Client("text");
        world["n1"].Heap.Collect(900, limit: 1000);
        world.RunFor(Seconds(5));
        Assert.True(Execute("x", "1").IsDone);
        world.RunFor(Seconds(1));
        Execute("x", "2");

        Assert.Equal(SmrRejection.Overloaded, Execute("x", "3").Rejection);
        Assert.True(Execute(new Clear(), "4").IsDone);

        SmrResult<int> Execute(object command, string key) => world.RunUntil(client.ExecuteWithKey<int>(command, key), Seconds(30));
    });

    private static SmrResult<int> Send(ZoneWorld group, string key) =>
        group.Await(group[group.Leader].ExecuteWithKey<int>(new Increment(), key));

    /// <summary>Sends new keys until one is not accepted, and returns the last result.</summary>
    private static (int Accepted, SmrResult<int> Rejected) Fill(SimulatedWorld world, ZoneWorld group, int max = 200, string prefix = "key")
    {
        for (var accepted = 0; ; accepted++)
        {
            var result = Send(group, $"{prefix} {accepted}");
            if (!result.IsDone || accepted == max)
                return (accepted, result);
            world.RunFor(Seconds(0.03));
        }
    }

    private static GroupVerdict VerdictOf(ZoneWorld group, string node) =>
        HealthRules.Judge(new GroupObservation(group.StatusOf(node).Members, [group.StatusOf(node)]));

    private sealed record Clear : ISmrDeletion;

    private sealed class Text : StateMachineActor
    {
        private string _text = "";

        public Text()
        {
            Command<string>(more => (_text += more).Length);
            Command<Clear>(_ => (_text = "").Length);
            Snapshot(() => _text, saved => _text = saved);
        }
    }
}
