using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Health;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Scenarios.Zones;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Scenarios.Disks;

public sealed class FullHeapTests
{
    private const string RareSnapshots = "akka.smr.group.raft.snapshot-after-entries = 1000";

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

    [Fact]
    public void State_that_grows_is_stopped_until_a_deletion_has_made_room() => SimulatedWorld.Run(6, world =>
    {
        var text = new TextGroup(world, live: 200_000);

        var (accepted, rejected) = text.Repeat(_ => new string('x', 4000));

        // The state is one part, which a snapshot copies. Its estimate reaches 80 % of the heap at 86 KB.
        Assert.InRange(accepted, 20, 26);
        Assert.Equal(SmrRejection.Overloaded, rejected.Rejection);
        Assert.Contains("write its snapshot in parts", rejected.Detail, StringComparison.Ordinal);
        Assert.Equal(4000 * accepted, text.Length);
        world.RunFor(Seconds(30));
        Assert.Equal(SmrRejection.Overloaded, text.Execute("x").Rejection);
        Assert.True(text.Execute(new Clear()).IsDone);
        world.RunFor(Seconds(2));
        Assert.Equal(1, text.Execute("x").Value);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void State_that_small_commands_enlarge_is_measured_and_stopped(bool isCollected) => SimulatedWorld.Run(10, world =>
    {
        var text = new TextGroup(world, live: 100_000, RareSnapshots);
        var heap = world["n1"].Heap;
        heap.AllocationStep = 1 << 20;

        var (accepted, rejected) = text.Repeat(number =>
        {
            // The estimate alone must follow the growth after this sign of it.
            if (number == 9 && isCollected)
                heap.Collect(172_000, TextGroup.HeapLimit);
            else if (number == 9)
                heap.SizeWithGarbage = 172_000;
            return new Pad(4000);
        });

        Assert.InRange(accepted, 20, 28);
        Assert.Equal(SmrRejection.Overloaded, rejected.Rejection);
    });

    [Theory]
    [InlineData(1 << 20, 0)]
    [InlineData(0, 20_000)]
    public void Neither_garbage_nor_the_growth_of_other_objects_causes_a_snapshot(int allocated, int growth) =>
        SimulatedWorld.Run(11, world =>
        {
            var text = new TextGroup(world, live: 100_000, RareSnapshots);
            world["n1"].Heap.AllocationStep = allocated;

            text.Repeat(
                number =>
                {
                    world["n1"].Heap.Collect(100_000 + (growth * number), TextGroup.HeapLimit);
                    return new Replace("x");
                },
                max: 20);

            Assert.Equal(0, world.RunUntil(text.Client.Status(), Seconds(30)).SnapshotIndex);
        });

    [Fact]
    public void Snapshot_of_many_small_objects_needs_room_for_their_references() => SimulatedWorld.Run(12, world =>
    {
        var text = new TextGroup(world, live: 0, machine: Props.Create<Points>());

        var (accepted, rejected) = text.Repeat(_ => new AddPoints(100));

        // A hundred points take 2 KB. By their bytes alone, the state would be stopped after 55 commands.
        Assert.InRange(accepted, 20, 30);
        Assert.Equal(SmrRejection.Overloaded, rejected.Rejection);
    });

    [Fact]
    public void Large_state_that_is_updated_in_place_is_not_stopped() => SimulatedWorld.Run(7, world =>
    {
        var text = new TextGroup(world, live: 0);
        Assert.Equal(20, text.Repeat(_ => new Replace(new string('y', 30_000)), max: 20).Accepted);
        world["n1"].Heap.Collect(900_000, TextGroup.HeapLimit);

        Assert.Equal(20, text.Repeat(_ => new Replace(new string('z', 30_000)), max: 20).Accepted);
        Assert.True(world.RunUntil(text.Client.Status(), Seconds(30)).Storage!.IsMemoryFull);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_the_commands_that_add_timers_or_effects_are_stopped(bool isEffect) => SimulatedWorld.Run(8, world =>
    {
        var text = new TextGroup(world, live: 200_000);

        var (accepted, rejected) = text.Repeat(number => new Schedule($"{number}", new string('x', 4000), isEffect));

        Assert.InRange(accepted, 30, 45);
        Assert.Equal(SmrRejection.Overloaded, rejected.Rejection);
        Assert.Contains("commands that add timers or effects", rejected.Detail, StringComparison.Ordinal);
        Assert.Equal(1, text.Execute("x").Value);
        Assert.True(text.Execute(new CancelAll()).IsDone);
        world.RunFor(Seconds(2));
        Assert.Equal(!isEffect, text.Execute(new Schedule("again", "", isEffect)).IsDone);
    });

    [Fact]
    public void Long_timer_key_fails_its_command() => SimulatedWorld.Run(9, world =>
    {
        var text = new TextGroup(world, live: 0, "");
        Assert.True(text.Execute(new Schedule(new string('k', 4096), "", IsEffect: false)).IsDone);

        var result = text.Execute(new Schedule(new string('k', 4097), "", IsEffect: false));

        Assert.Equal(SmrOutcome.Failed, result.Outcome);
        Assert.Contains("limit of 4096 bytes", result.Detail, StringComparison.Ordinal);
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

    private sealed record Pad(int Length);

    private sealed record Replace(string Text);

    private sealed record Schedule(string Key, string Text, bool IsEffect);

    private sealed record CancelAll;

    private sealed record GetLength;

    /// <summary>A group of one member with a heap of a megabyte, which takes a snapshot after every eight entries.</summary>
    private sealed class TextGroup
    {
        public const long HeapLimit = 1_000_000;

        private readonly SimulatedWorld _world;

        public TextGroup(SimulatedWorld world, long live, string settings = "", Props? machine = null)
        {
            var config = ConfigurationFactory.ParseString($"akka.smr.group.raft.snapshot-after-entries = 8\n{settings}");
            new SimulatedGroup(world, "text", machine ?? Props.Create<Text>(), ["n1"], config) { Effects = Props.Empty }.Start();
            _world = world;
            Client = Smr.Get(world["n1"].System).Client("text");
            world["n1"].Heap.Collect(live, HeapLimit);
            world.RunFor(Seconds(5));
        }

        public SmrClient Client { get; }

        public int Length => _world.RunUntil(Client.Query<int>(new GetLength()), Seconds(30)).Value;

        public SmrResult<int> Execute(object command) => _world.RunUntil(Client.Execute<int>(command), Seconds(30));

        /// <summary>Sends commands until one is not accepted, and returns the last result.</summary>
        public (int Accepted, SmrResult<int> Last) Repeat(Func<int, object> command, int max = 100)
        {
            for (var accepted = 0; ; accepted++)
            {
                var result = Execute(command(accepted));
                if (!result.IsDone || accepted == max)
                    return (accepted, result);
                _world.RunFor(Seconds(0.1));
            }
        }
    }

    private sealed record Point(int X);

    private sealed record AddPoints(int Count);

    private sealed class Points : StateMachineActor
    {
        private List<Point> _points = [];

        public Points()
        {
            Command<AddPoints>(add =>
            {
                _points.AddRange(Enumerable.Range(0, add.Count).Select(x => new Point(x)));
                return _points.Count;
            });
            Snapshot(() => _points, saved => _points = saved);
        }
    }

    private sealed class Text : StateMachineActor
    {
        private string _text = "";

        public Text()
        {
            Command<string>(more => (_text += more).Length);
            Command<Clear>(_ => (_text = "").Length);
            Command<Pad>(pad => (_text += new string('x', pad.Length)).Length);
            Command<Replace>(replace => (_text = replace.Text).Length);
            Command<Schedule>(schedule =>
            {
                if (schedule.IsEffect)
                    Effects.Run(schedule.Text);
                else
                    Timers.StartSingleTimer(schedule.Key, schedule.Text, TimeSpan.FromDays(1));
                return 0;
            });
            Command<CancelAll>(_ =>
            {
                Timers.CancelAll();
                return 0;
            });
            Query<GetLength>(_ => _text.Length);
            Snapshot(() => _text, saved => _text = saved);
        }
    }
}
