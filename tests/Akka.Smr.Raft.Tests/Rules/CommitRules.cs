using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>When a leader may commit an entry (§3.5, §3.6.2), and when each member applies it (§10.2.1).</summary>
public sealed class CommitRules
{
    [Fact]
    public void Command_is_applied_by_all_members_once_a_quorum_has_it()
    {
        var group = TestGroup.WithLeader(3);

        group.Propose(group[1], "a");
        group.Settle();

        Assert.All(group.Members, member => Assert.Equal(["a"], member.Commands));
    }

    [Fact]
    public void Commit_index_is_sent_with_the_next_command_or_separately_after_a_delay()
    {
        var group = TestGroup.WithLeader(3, new RaftOptions { CommitNewsDelay = TimeSpan.FromMilliseconds(10) });
        group.Run(TimeSpan.FromMilliseconds(50));
        group.ClearRecorded();
        group.Propose(group[1], "a");
        group.Settle();
        Assert.Equal(["a"], group[1].Commands);
        Assert.Empty(group[2].Commands);

        group.Propose(group[1], "b");
        group.Settle();
        Assert.Equal(["a"], group[2].Commands);
        Assert.DoesNotContain(group[1].Sent, envelope => envelope.Body is Heartbeat);

        group.Run(TimeSpan.FromMilliseconds(10));
        Assert.All(group.Members, member => Assert.Equal(["a", "b"], member.Commands));
        group.ClearRecorded();
        group.Run(TimeSpan.FromMilliseconds(20));
        Assert.DoesNotContain(group[1].Sent, envelope => envelope.Body is Heartbeat { Round: 0 });
    }

    [Fact]
    public void Leader_sends_no_separate_commit_notification_while_commands_keep_arriving()
    {
        var group = TestGroup.WithLeader(3, new RaftOptions { CommitNewsDelay = TimeSpan.FromMilliseconds(30) });
        group.Run(TimeSpan.FromMilliseconds(50));
        group.ClearRecorded();

        for (var i = 0; i < 10; i++)
        {
            group.Propose(group[1], $"{i}");
            group.Settle();
            group.Run(TimeSpan.FromMilliseconds(10));
        }

        Assert.DoesNotContain(group[1].Sent, envelope => envelope.Body is Heartbeat { Round: 0 });
    }

    [Fact]
    [Hazard(14)]
    public void The_leader_counts_itself_only_when_its_own_write_is_durable()
    {
        var group = TestGroup.WithLeader(3);
        group.Cut(group[1], group[3]);
        group[1].WritesAtOnce = false;

        group.Propose(group[1], "a");
        group.Settle();
        Assert.Equal(new LogIndex(1), group[1].Replica.CommitIndex);

        group[1].FinishWrite();
        Assert.Equal(new LogIndex(2), group[1].Replica.CommitIndex);
    }

    [Fact]
    [Hazard(14)]
    public void Leader_commits_on_follower_acknowledgements_alone_but_applies_only_locally_durable_entries()
    {
        var group = TestGroup.WithLeader(3);
        group[1].WritesAtOnce = false;

        group.Propose(group[1], "a");
        group.Settle();
        Assert.Equal(new LogIndex(2), group[1].Replica.CommitIndex);
        Assert.Empty(group[1].Commands);
        Assert.Equal(["a"], group[2].Commands);

        group[1].FinishWrite();
        Assert.Equal(["a"], group[1].Commands);
    }

    [Fact]
    [Hazard(13)]
    public void An_entry_of_an_earlier_term_is_not_committed_by_counting()
    {
        // Figure 3.7: the entry of term 1 reaches a majority only under the leader of term 3.
        var group = TestGroup.WithLeader(3);
        group.Isolate(group[1]);
        group.Propose(group[1], "old");
        group[1].Crash();
        group.Heal();
        group[1].Restart();
        group.Advance(group.Options.ElectionTimeoutMin);
        VoteRules.BecomeCandidate(group, 1);
        group.Inject(group[2], group[1], 2, new RequestVoteResponse(true));
        Assert.Equal(RoleKind.Leader, group[1].Replica.Role);
        group.Lose(_ => true);

        // A quorum has acknowledged the old entry, but not yet the no-op of the new term.
        var session = group[1].SentTo<AppendEntries>(group[2]).Last().Session;
        group.Inject(group[2], group[1], 2, new AppendResponse(session, true, new LogIndex(2), EntryId.Zero));
        Assert.Equal(new LogIndex(0), group[1].Replica.CommitIndex);

        group.Inject(group[2], group[1], 2, new AppendResponse(session, true, new LogIndex(3), EntryId.Zero));
        Assert.Equal(new LogIndex(3), group[1].Replica.CommitIndex);
    }

    [Fact]
    public void A_leader_starts_its_term_with_a_no_op_and_is_ready_when_it_is_applied()
    {
        var group = TestGroup.Of(3);
        group[1].AppliesAtOnce = false;
        group.Advance(group[1].Replica.Deadline!.Value);
        group[1].FireTimer();
        group.Settle();

        Assert.Equal(EntryKind.Noop, Assert.Single(group[1].AppliedEntries).Kind);
        Assert.Empty(group[1].EffectsOf(EffectKind.LeaderReady));

        group[1].Step(Input.Applied(new LogIndex(1)));
        Assert.Single(group[1].EffectsOf(EffectKind.LeaderReady));
    }

    [Fact]
    [Hazard(17)]
    public void A_follower_commits_no_further_than_it_has_verified()
    {
        var group = TestGroup.WithLeader(3);
        group[1].Step(Input.TimerFired());
        group.Settle();
        var follower = group[2];
        follower.Crash();
        follower.Restart();

        group.Inject(group[1], follower, 1, new Heartbeat(1, 5, new LogIndex(1), 0));

        Assert.Equal(LogIndex.Zero, follower.Replica.CommitIndex);
    }

    [Fact]
    [Hazard(17)]
    public void Heartbeat_commit_index_does_not_exceed_the_follower_match_index()
    {
        var group = TestGroup.WithLeader(3);
        group.Cut(group[1], group[3]);
        group.Propose(group[1], "a");
        group.Settle();
        group.Heal();
        group.ClearRecorded();
        group.Advance(group.Options.HeartbeatInterval);
        group.FireDueTimers();

        Assert.Equal(new LogIndex(2), group[1].SentTo<Heartbeat>(group[2]).First().Commit);
        Assert.Equal(new LogIndex(1), group[1].SentTo<Heartbeat>(group[3]).First().Commit);
    }

    [Fact]
    public void Applying_waits_for_a_state_machine_that_is_behind()
    {
        var group = TestGroup.WithLeader(1, new RaftOptions { MaxApplyingEntries = 3 });
        group[1].AppliesAtOnce = false;

        for (var i = 0; i < 10; i++)
            group.Propose(group[1], "x");
        Assert.Equal(4, group[1].AppliedEntries.Count);

        group[1].Step(Input.Applied(new LogIndex(4)));
        Assert.Equal(7, group[1].AppliedEntries.Count);
    }
}
