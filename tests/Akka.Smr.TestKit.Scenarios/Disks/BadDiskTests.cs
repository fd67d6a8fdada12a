using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Smr.Model.Health;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Disks;
using Akka.Smr.TestKit.Scenarios.Zones;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Scenarios.Disks;

public sealed class BadDiskTests
{
    private const long MiB = 1 << 20;
    private static readonly string[] Nodes = ["a1", "b1", "b2"];

    [Theory]
    [InlineData(1_000_000, 600, 0, SmrDiskCondition.Healthy)]
    [InlineData(1_000_000, 500, 0, SmrDiskCondition.Low)]
    [InlineData(1_000_000, 120, 0, SmrDiskCondition.Full)]
    [InlineData(1_000_000, 600, 500, SmrDiskCondition.Full)]
    [InlineData(64, 20, 1, SmrDiskCondition.Healthy)]
    [InlineData(64, 7, 1, SmrDiskCondition.Full)]
    public void Reserve_suits_large_and_small_volumes(long total, long free, long snapshot, SmrDiskCondition expected)
    {
        var space = new DiskSpace("data", free * MiB, total * MiB);

        Assert.Equal(expected, space.Judge(space.ReserveFor(snapshot * MiB), SmrDiskCondition.Healthy));
    }

    [Fact]
    public void Full_leader_hands_over_and_only_a_full_majority_rejects_commands_until_space_is_freed() => SimulatedWorld.Run(1, world =>
    {
        var group = new ZoneWorld(world, "a1 b1 b2", "leader-zone = a");
        group.AwaitLeaderIn('a');
        SetFree(world, "a1", 50);
        group.StatusOf("a1");
        group.AwaitLeaderIn('b');
        var (leader, follower, changes) = (group.Leader, group.Leader == "b1" ? "b2" : "b1", group.Leaders.Count);
        WriteFor(world, group, seconds: 12);
        Assert.True(VerdictOf(group) is { Level: HealthLevel.Degraded, MayFail: 0, Problems: [{ State: "has a full disk" }] });

        SetFree(world, follower, 50);
        WriteFor(world, group, seconds: 1);
        var rejected = group.Await(group[leader].Execute<int>(new Increment()));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.Overloaded), (rejected.Outcome, rejected.Rejection));
        Assert.StartsWith("The group rejects commands, because a disk is full.", rejected.Detail, StringComparison.Ordinal);
        Assert.Contains("has 50 MiB free in data, and the last 128 MiB", rejected.Detail, StringComparison.Ordinal);
        Assert.Equal(HealthLevel.Unavailable, VerdictOf(group).Level);
        Assert.Equal(13, group.Await(group[leader].Query<Counted>(new GetCount())).Value!.Count);

        SetFree(world, follower, 5000);
        world.RunFor(Seconds(2));
        group.Write(leader);
        Assert.Equal(changes, group.Leaders.Count);
    });

    [Fact]
    public void First_command_after_another_program_has_filled_the_volumes_is_rejected() => SimulatedWorld.Run(6, world =>
    {
        var group = new ZoneWorld(world, "a1 b1 b2");
        group.Write("a1");
        world.RunFor(Seconds(10));
        Array.ForEach(Nodes, node => SetFree(world, node, 0));

        Assert.Equal(SmrRejection.Overloaded, group.Await(group["a1"].Execute<int>(new Increment())).Rejection);
        Assert.Equal(1, group.Await(group["b1"].Query<Counted>(new GetCount())).Value!.Count);
        Assert.True(group.Await(Smr.Get(world["b2"].System).Backup(Stream.Null)).Groups[0].IsConfirmed);

        Array.ForEach(Nodes, node => SetFree(world, node, 5000));
        world.RunFor(Seconds(3));
        group.Write("a1");
    });

    [Fact]
    public void Full_member_trims_its_log_answers_retries_and_needs_more_than_the_reserve_to_resume() => SimulatedWorld.Run(2, world =>
    {
        var group = new ZoneWorld(world, "a1", "disk-reserve = 1000 MiB");
        Assert.Equal(1, Send(sequence: 1).Value);
        SetFree(world, "a1", 999);
        Assert.Equal(SmrDiskCondition.Full, group.StatusOf("a1").Storage!.Disk);
        SetFree(world, "a1", 1001);
        world.RunFor(Seconds(3));

        Assert.Equal(1, Send(sequence: 1).Value);
        Assert.Equal(SmrOutcome.Rejected, Send(sequence: 2).Outcome);
        Assert.True(group.StatusOf("a1").SnapshotIndex > 0);
        Assert.Contains("counter a1 disk_full 1", Measure("smr.storage.problem"));
        Assert.Contains($"counter a1 {1001 * MiB}", Measure("smr.disk.free"));

        SetFree(world, "a1", 1100);
        world.RunFor(Seconds(2));
        Assert.Equal(2, Send(sequence: 2).Value);
        Assert.Equal(SmrDiskCondition.Low, group.StatusOf("a1").Storage!.Disk);

        SmrResult<int> Send(long sequence) => group.Await(group["a1"].Execute<int>(new Increment(), "session", sequence));
    });

    [Fact]
    public void Full_group_accepts_a_deletion_and_all_members_release_its_space() => SimulatedWorld.Run(5, world =>
    {
        var group = new SimulatedGroup(world, "text", Props.Create<Text>(), Nodes);
        group.Start();
        group.Ask<int>("a1", new string('x', 50_000), Seconds(30));
        var clients = Array.ConvertAll(Nodes, node => Smr.Get(world[node].System).Client("text"));
        Array.ForEach(Nodes, node => SetFree(world, node, 50));
        world.RunFor(Seconds(2));
        Execute("x");
        world.RunFor(Seconds(2));
        Assert.Equal(SmrRejection.Overloaded, Execute("x").Rejection);

        Assert.True(Execute(new Clear()).IsDone);

        world.RunFor(Seconds(12));
        Assert.All(clients, client => Assert.InRange(world.RunUntil(client.Status(), Seconds(30)).SnapshotBytes, 1, 5000));

        SmrResult<int> Execute(object command) => world.RunUntil(clients[0].Execute<int>(command), Seconds(30));
    });

    [Theory]
    [InlineData(40, 1, true)]
    [InlineData(40, 30, false)]
    [InlineData(1, 1, false)]
    public void Leader_hands_over_if_only_its_disk_is_always_slow(int fastest, int others, bool isSlow) => SimulatedWorld.Run(3, world =>
    {
        var group = new ZoneWorld(world, "a1 b1 b2");
        var leader = group.Leader;
        Array.ForEach(Nodes, node => world[node].Disk.WriteLatency = Latency.Of(TimeSpan.FromMilliseconds(others)));
        world[leader].Disk.WriteLatency = Latency.Between(TimeSpan.FromMilliseconds(fastest), TimeSpan.FromMilliseconds(100));

        WriteFor(world, group, seconds: 70);

        Assert.Equal(isSlow ? 2 : 1, group.Leaders.Count);
        Assert.Equal(isSlow ? SmrDiskCondition.Slow : SmrDiskCondition.Healthy, group.StatusOf(leader).Storage!.Disk);
    });

    [Fact]
    public void Third_separate_corruption_marks_the_disk_as_failing_and_moves_the_leader() => SimulatedWorld.Run(4, world =>
    {
        var group = new ZoneWorld(
            world, "a1 b1 b2", "raft.sleep-after = 5 s", _ => "akka.smr { pulse-interval = 10 s, pulse-timeout = 1 m }");
        var leader = group.Leader;
        foreach (var minutes in new[] { 0, 0, 0, 10, 10 })
        {
            Assert.Equal(SmrDiskCondition.Healthy, group.StatusOf(leader).Storage!.Disk);
            world.RunFor(TimeSpan.FromMinutes(minutes));
            ScrubTests.Corrupt(world[leader].Disk, ScrubTests.Records);
            group.Await(group[leader].Scrub());
        }

        world.RunUntil(() => group.Leader != leader, Seconds(10));
        world.RunFor(Seconds(2));
        Assert.Equal($"{leader} has a failing disk.", Assert.Single(VerdictOf(group).Problems).Text);
    });

    internal static List<string> Measure(string gauge)
    {
        List<string> measured = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == gauge)
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>(
            (_, value, tags, _) => measured.Add(string.Join(' ', tags.ToArray().Select(static tag => tag.Value).Append(value))));
        listener.Start();
        listener.RecordObservableInstruments();
        return measured;
    }

    private static void SetFree(SimulatedWorld world, string node, long mebibytes) =>
        world[node].Disk.Space = new DiskSpace("data", mebibytes * MiB, 10_000 * MiB);

    private static GroupVerdict VerdictOf(ZoneWorld group) =>
        HealthRules.Judge(new GroupObservation(group.StatusOf(group.Leader).Members, [.. Nodes.Select(group.StatusOf)]));

    private static void WriteFor(SimulatedWorld world, ZoneWorld group, int seconds)
    {
        for (; seconds > 0; seconds--)
        {
            group.Write(group.Leader);
            world.RunFor(Seconds(1));
        }
    }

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
