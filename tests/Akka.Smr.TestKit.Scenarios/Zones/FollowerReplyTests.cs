using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Platforms;
using Xunit;
using Xunit.Abstractions;
using static Akka.Smr.TestKit.Scenarios.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Scenarios.Zones;

/// <summary>Tests <c>follower-replies</c> on simulated nodes. The leader is a1.</summary>
public sealed class FollowerReplyTests(ITestOutputHelper output)
{
    private static readonly TimeSpan RoundTrip = 2 * Distance;

    [Theory]
    [InlineData("a1 b1 c1", "", "b1", 1)]
    [InlineData("a1 b1 c1 cp", "", "cp", 1)]
    [InlineData("a1 b1 cw", "", "b1", 1)]
    [InlineData("a1 b1 c1 d1 e1", "commit-quorum = 2", "e1", 1)]
    [InlineData("a1 b1 c1 d1 e1", "", "e1", 2)]
    [InlineData("a1 b1 c1", "follower-replies = off", "b1", 2)]
    public void Write_takes_one_round_trip_if_leader_and_follower_are_a_quorum(string nodes, string settings, string caller, int trips) =>
        SimulatedWorld.Run(1, world =>
        {
            var time = Start(world, nodes, settings).TimeOfWrite(caller);

            output.WriteLine($"A write takes {time.TotalMilliseconds} ms.");
            Assert.InRange(time / RoundTrip, trips, trips + 0.15);
        });

    [Theory]
    [InlineData("a1", ReadConsistency.Linearizable)]
    [InlineData("a1", ReadConsistency.Lease)]
    [InlineData("c1", ReadConsistency.Linearizable)]
    public void Read_waits_for_a_write_that_only_the_follower_knows_to_be_committed(string reader, ReadConsistency consistency) =>
        SimulatedWorld.Run(2, world =>
        {
            var group = Start(world, "a1 b1 c1", "lease.duration = 900 ms");
            var written = WriteUnknownToLeader(world, group);

            var read = group[reader].Query<Counted>(new GetCount(), consistency);
            ResumeLater(world);

            Assert.Equal(written.Value, group.Await(read).Value!.Count);
        });

    [Fact]
    public void Cuts_include_a_write_that_only_the_follower_knows_to_be_committed() => SimulatedWorld.Run(3, world =>
    {
        var group = Start(world, "a1 b1 c1");
        var written = WriteUnknownToLeader(world, group);

        var site = ReplicaOn(world, "a1").Ask<CutReply>(new CutRequest(1, CutStep.Cut));
        var backup = ReplicaOn(world, "a1").Ask<BackupPart>(new ReadBackup(default) { Step = BackupStep.Cut, Id = 2 });
        ResumeLater(world);

        Assert.False(site.IsCompleted || backup.IsCompleted);
        Assert.Equal((written.Index, written.Index), (group.Await(site).Position!.Index, group.Await(backup).Index));
    });

    [Fact]
    public void Follower_does_not_answer_before_the_leaders_flush() => SimulatedWorld.Run(4, world =>
    {
        var group = Start(world, "a1 b1 c1");
        world["a1"].Disk.Stall();
        world["c1"].Disk.Stall();

        var write = group["b1"].Execute<int>(new Increment());
        ResumeLater(world);

        Assert.False(write.IsCompleted);
        world["a1"].Kill();
        Assert.Equal(2, group.Await(write).Value);
    });

    [Fact]
    public void Caller_beside_a_follower_with_a_changed_rule_gets_the_leaders_reply() => SimulatedWorld.Run(5, world =>
    {
        var group = new ZoneWorld(world, "a1 b1 c1", "follower-replies = on");
        group.TransferTo("a1");
        group.Start("b1", step: 2);
        world.RunFor(Seconds(3));

        Assert.Equal(1, group.Await(group["b1"].Execute<int>(new Increment())).Value);
    });

    [Fact]
    public void Follower_does_not_answer_with_the_outcome_of_another_entry_at_the_index() => SimulatedWorld.Run(6, world =>
    {
        var group = Start(world, "a1 b1 c1");
        var code = Replicas.Requests.CodeFingerprint.Of(Props.Create(() => new NamedCounter("a1", 1)), NodePlatform.OfProcess.Missing);
        var next = group.StatusOf("a1").LastLogIndex + 1;

        var reply = ReplicaOn(world, "b1").Ask<ReplyBatch>(new ReplyDelegation(code, [new DelegatedReply(7, next, Hash: 1)]));
        Assert.Equal(next, group.Write("b1"));
        world.RunFor(Seconds(1));

        Assert.False(reply.IsCompleted);
    });

    private static ZoneWorld Start(SimulatedWorld world, string nodes, string settings = "")
    {
        var group = new ZoneWorld(world, nodes, $"follower-replies = on\n{settings}");
        group.TransferTo("a1");
        group.Write("b1");
        world.RunFor(Seconds(1));
        return group;
    }

    /// <summary>The acknowledgement of b1 does not arrive, and c1 cannot store the entry.</summary>
    private static SmrResult<int> WriteUnknownToLeader(SimulatedWorld world, ZoneWorld group)
    {
        world["c1"].Disk.Stall();
        var write = group["b1"].Execute<int>(new Increment());
        world.RunFor(1.5 * Distance);
        world.Network.OneWay("b1", "a1").Partition();
        var written = group.Await(write);
        Assert.True(written.Index > group.StatusOf("a1").CommitIndex);
        return written;
    }

    private static void ResumeLater(SimulatedWorld world)
    {
        world.RunFor(4 * RoundTrip);
        world["c1"].Disk.Resume();
    }
}
