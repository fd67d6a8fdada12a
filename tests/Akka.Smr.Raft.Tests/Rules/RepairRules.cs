using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>A member that has discarded its corrupt log never votes as if it had not had it.</summary>
public class RepairRules
{
    private static readonly TimeSpan ManyTimeouts = TimeSpan.FromSeconds(20);

    [Fact]
    public void No_leader_is_elected_until_the_only_intact_copy_of_an_entry_returns()
    {
        var group = CommittedWithoutThird();
        group[1].Crash();
        group[2].DiscardLog();

        group.Run(ManyTimeouts);
        Assert.Null(group.Leader);
        Assert.Equal(group[1].Replica.Term, group[3].Replica.Term);

        group[1].Restart();
        group.RunUntil(() => group.Members.All(member => member.Commands.SequenceEqual(["x"])));
        Assert.False(group[2].Replica.IsRepairing);
    }

    [Fact]
    public void Member_below_its_floor_refuses_a_forced_vote_and_does_not_campaign()
    {
        var group = CommittedWithoutThird();
        group[1].Crash();
        group[2].DiscardLog();

        group.Inject(group[3], group[2], 9, new RequestVote(group[3].Replica.LastEntry, Force: true));
        group.Run(ManyTimeouts);

        Assert.False(Assert.Single(group[2].SentTo<RequestVoteResponse>(group[3])).Granted);
        Assert.Empty(group[2].SentTo<PreVote>(group[3]));
    }

    [Fact]
    public void Floor_and_vote_survive_a_crash_and_another_corruption_at_every_write()
    {
        var group = CommittedWithoutThird(new RaftOptions { MaxRecordEntries = 1 });
        var (member, floor, hard) = (group[2], group[2].Replica.LastEntry, group[2].State.Hard);
        member.WritesAtOnce = false;
        member.DiscardLog();
        for (var writes = 0; writes < 3; writes++)
        {
            for (var i = 0; i < writes; i++)
            {
                group.RunUntil(() => member.Writing is not null);
                member.FinishWrite();
            }

            Assert.True(member.Replica.IsRepairing);
            member.RestartFrom([.. member.Disk]);
            Assert.Equal((floor, hard), (member.Replica.VoteFloor, member.State.Hard));
            member.DiscardLog();
            Assert.Equal((floor, hard), (member.Replica.VoteFloor, member.State.Hard));
        }

        member.WritesAtOnce = true;
        member.FinishAllWrites();
        group.RunUntil(() => member.Commands.Any());
    }

    [Fact]
    public void Late_acknowledgement_of_the_discarded_log_does_not_stall_the_repair()
    {
        var group = CommittedWithoutThird();
        var late = group[2].Sent.Last(envelope => envelope.Body is AppendResponse { Success: true });
        group[2].DiscardLog();
        group.Propose(group[1], "y");
        while (group[1].Replica.MatchOf(group[2].Identity) > LogIndex.Zero && group[2].Sent.Count < 100)
            Assert.True(group.DeliverFirst(_ => true));

        group.Receive(late);

        Assert.Equal(LogIndex.Zero, group[1].Replica.MatchOf(group[2].Identity));
        group.RunUntil(() => group[2].Commands.SequenceEqual(["x", "y"]));
    }

    [Fact]
    public void Idle_leader_repairs_a_member_in_the_same_term()
    {
        var group = CommittedWithoutThird();
        var term = group[1].Replica.Term;
        group[2].DiscardLog();

        group.Advance(group.Options.HeartbeatInterval);
        group[1].FireTimer();
        group.Deliver(envelope => envelope.Body is Heartbeat);
        group.Deliver(envelope => envelope.Body is HeartbeatResponse);

        Assert.Equal(LogIndex.Zero, group[1].Replica.MatchOf(group[2].Identity));
        group.RunUntil(() => group[2].Commands.Any());
        Assert.Equal(term, group[2].Replica.Term);
    }

    [Fact]
    public void Floor_from_an_old_copy_of_the_disk_does_not_hide_missing_entries()
    {
        var group = CommittedWithoutThird();
        var old = group[2].Disk.ToArray();
        group.Propose(group[1], "y");
        group.Settle();
        group[2].RestartFrom(old);
        group[2].DiscardLog();

        group.RunUntil(() => group[2].Replica.HasLostEntries);
    }

    [Fact]
    public void Member_without_its_configuration_withholds_its_vote_for_the_lease_after_each_restart()
    {
        var lease = new LeaseTerms(TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(100));
        var group = new TestGroup(Configuration.Create(TestGroup.Voters(3).Members.ToArray(), lease));
        group.StartAll();
        group.Elect(1);
        group[2].DiscardLog(keepsFounding: false);
        group[2].RestartFrom([.. group[2].Disk]);
        var request = new RequestVote(group[3].Replica.LastEntry, Force: false);

        group.Advance(lease.Duration - TimeSpan.FromTicks(1));
        group.Inject(group[3], group[2], 9, request);
        Assert.Empty(group[2].SentTo<RequestVoteResponse>(group[3]));

        group.Advance(lease.Duration);
        group.Inject(group[3], group[2], 9, request);
        Assert.True(Assert.Single(group[2].SentTo<RequestVoteResponse>(group[3])).Granted);
    }

    [Fact]
    public void Member_does_not_campaign_while_its_host_forbids_it()
    {
        var group = TestGroup.Of(1);
        group[1].Step(Input.CampaignHeld(true));
        group.Run(ManyTimeouts);
        Assert.Null(group.Leader);

        group[1].Step(Input.CampaignHeld(false));
        group.RunUntil(() => group.Leader is not null);
    }

    private static TestGroup CommittedWithoutThird(RaftOptions? options = null)
    {
        var group = TestGroup.WithLeader(3, options);
        group.Isolate(group[3]);
        group.Propose(group[1], "x");
        group.Settle();
        group.Heal();
        return group;
    }
}
