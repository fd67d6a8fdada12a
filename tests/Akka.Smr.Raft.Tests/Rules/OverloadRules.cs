using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>Everything that can grow has a limit. Beyond the limit, commands are refused and are guaranteed not to run.</summary>
public sealed class OverloadRules
{
    private static readonly RaftOptions Bounded =
        new() { MaxLogBytes = 1000, SnapshotAfterBytes = 900, MaxUncommittedBytes = 1000, TrailingEntries = 0 };

    [Fact]
    public void Uncommitted_entries_are_bounded()
    {
        var group = TestGroup.WithLeader(3, new RaftOptions { MaxUncommittedEntries = 2 });
        group.Isolate(group[1]);
        group.Propose(group[1], "a");
        group.Propose(group[1], "b");
        group.Propose(group[1], "c");

        Assert.Equal(RefusalReason.Overloaded, Assert.Single(group[1].EffectsOf(EffectKind.Refused)).Reason);
        Assert.Equal(2, group[1].EffectsOf(EffectKind.Admitted).Count());
    }

    [Fact]
    public void Uncommitted_bytes_are_bounded_and_free_again_when_committed()
    {
        var group = TestGroup.WithLeader(3, new RaftOptions { MaxUncommittedBytes = 200 });
        group.Propose(group[1], new string('a', 100));
        group.Propose(group[1], new string('b', 100));
        Assert.Single(group[1].EffectsOf(EffectKind.Refused));
        group.Settle();

        group.Propose(group[1], new string('c', 100));

        Assert.Single(group[1].EffectsOf(EffectKind.Refused));
    }

    [Fact]
    public void Full_log_refuses_commands_until_a_snapshot_frees_space()
    {
        var group = TestGroup.WithLeader(1, Bounded);
        for (var i = 0; i < 20; i++)
            group.Propose(group[1], new string('x', 100));
        Assert.Contains(group[1].EffectsOf(EffectKind.Refused), refused => refused.Reason == RefusalReason.Overloaded);
        SnapshotRules.FinishSnapshot(group[1]);
        group.ClearRecorded();

        group.Propose(group[1], "y");

        Assert.Single(group[1].EffectsOf(EffectKind.Admitted));
    }

    [Fact]
    public void Raised_threshold_postpones_the_snapshot_and_all_members_accept_the_longer_log()
    {
        var group = WithRaisedThreshold();
        Assert.Empty(group[1].EffectsOf(EffectKind.TakeSnapshot));

        Commit(group, 20);

        Assert.Empty(group[1].EffectsOf(EffectKind.Refused));
        Assert.Equal(group[1].State.Log.Last, group[2].State.Log.Last);
        Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot));
    }

    [Fact]
    public void Lowered_threshold_causes_a_snapshot_and_lowers_the_log_limit_only_after_it()
    {
        var group = WithRaisedThreshold();

        group[1].Step(Input.SnapshotThresholdChanged(0));
        Commit(group, 1);

        Assert.Empty(group[1].EffectsOf(EffectKind.Refused));
        SnapshotRules.FinishSnapshot(group[1]);
        group.Settle();
        Assert.Equal(Bounded.MaxLogBytes, group[1].State.Snapshots.MaxLogBytes);
    }

    [Fact]
    public void Full_log_triggers_a_snapshot_below_the_snapshot_thresholds()
    {
        // Trailing entries kept for followers count for the log limit, but not for the snapshot threshold.
        var group = TestGroup.WithLeader(1, Bounded with { SnapshotAfterBytes = 1000, TrailingEntries = 3 });
        Fill(group);
        SnapshotRules.FinishSnapshot(group[1]);
        group.ClearRecorded();
        Fill(group);

        Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot));
        SnapshotRules.FinishSnapshot(group[1]);
        group.ClearRecorded();
        group.Propose(group[1], "y");

        Assert.Single(group[1].EffectsOf(EffectKind.Admitted));
    }

    [Fact]
    public void Snapshot_that_failed_while_the_log_was_full_is_retried()
    {
        var group = TestGroup.WithLeader(1, Bounded);
        Fill(group);
        group[1].Step(Input.SnapshotNotTaken());
        group.ClearRecorded();
        group.Propose(group[1], new string('x', 100));
        Assert.Empty(group[1].EffectsOf(EffectKind.TakeSnapshot));

        group.Run(group.Options.ElectionTimeoutMax);

        Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot));
    }

    [Fact]
    public void Full_log_is_compacted_for_new_commands_even_during_a_snapshot_transfer()
    {
        var group = TestGroup.WithLeader(1, Bounded);
        Fill(group);
        SnapshotRules.FinishSnapshot(group[1]);
        group.AddBlank(TestGroup.Named(2));
        group.Change(group[1], new Member(TestGroup.Named(1), MemberRole.Voter), new Member(TestGroup.Named(2), MemberRole.Learner));
        group.Run(TimeSpan.FromMilliseconds(300));
        Assert.Single(group[1].EffectsOf(EffectKind.SendSnapshot));
        Fill(group);
        SnapshotRules.FinishSnapshot(group[1]);
        group.ClearRecorded();

        group.Propose(group[1], "y");
        group.Propose(group[1], "z");

        Assert.NotNull(group[1].State.Compaction.PinnedAt);
        Assert.NotEmpty(group[1].EffectsOf(EffectKind.Admitted));
    }

    [Fact]
    public void Follower_with_a_full_log_takes_a_snapshot_below_the_snapshot_thresholds()
    {
        var group = TestGroup.WithLeader(2, Bounded with { SnapshotAfterBytes = 1000, TrailingEntries = 3 });
        for (var i = 0; i < 60; i++)
        {
            group.Propose(group[1], new string('x', 100));
            group.Run(group.Options.HeartbeatInterval);
            foreach (var member in group.Members.Where(member => member.EffectsOf(EffectKind.TakeSnapshot).Any()))
            {
                SnapshotRules.FinishSnapshot(member);
                member.ClearRecorded();
            }
        }

        Assert.Equal(group[1].Replica.LastEntry, group[2].Replica.LastEntry);
        Assert.InRange(group[2].Replica.CommitIndex.Value, 40, 61);
    }

    [Fact]
    public void Follower_accepts_no_entries_beyond_three_times_its_share_until_its_snapshot_ends()
    {
        var group = TestGroup.WithLeader(3, new RaftOptions());
        group[2].Step(Input.LogShareChanged(1000));
        for (var i = 0; i < 25; i++)
        {
            group.Propose(group[1], new string('x', 100));
            group.Run(group.Options.HeartbeatInterval);
        }

        Assert.InRange(group[2].Replica.LogBytes, 3000, 3200);
        Assert.NotEqual(group[1].Replica.LastEntry, group[2].Replica.LastEntry);

        SnapshotRules.FinishSnapshot(group[2]);
        group.RunUntil(() => group[2].Replica.LastEntry == group[1].Replica.LastEntry);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Entries_that_a_snapshot_covers_shrink_to_their_share_of_the_memory(bool hasStandby)
    {
        var group = TestGroup.WithLeader(1);
        group[1].Step(Input.Retained(hasStandby ? LogIndex.Zero : null));
        for (var i = 0; i < 20; i++)
            group.Propose(group[1], new string('x', 100));
        group[1].Step(Input.SnapshotWanted());
        SnapshotRules.FinishSnapshot(group[1]);
        group[1].Step(Input.TailShareChanged(10_000));
        Assert.Equal(LogIndex.Zero, group[1].Replica.LogBase.Index);

        group[1].Step(Input.TailShareChanged(1000));

        Assert.InRange(group[1].Replica.LogBytes, 800, 1000);
    }

    [Fact]
    public void Snapshot_is_not_delayed_once_the_log_exceeds_its_share()
    {
        var group = TestGroup.WithLeader(1);
        group.Propose(group[1], new string('x', 100));
        group[1].Step(Input.LogShareChanged(1000));
        Assert.False(group[1].Replica.IsSnapshotAwaited);

        group.Propose(group[1], new string('x', 1000));

        Assert.True(group[1].Replica.IsSnapshotAwaited);
    }

    [Fact]
    public void Follower_with_a_full_log_does_not_respond_to_appends()
    {
        var group = TestGroup.WithLeader(2, Bounded with { MaxUncommittedBytes = 5000 });
        for (var i = 0; i < 12 && !group[2].EffectsOf(EffectKind.TakeSnapshot).Any(); i++)
        {
            group.Propose(group[1], new string('x', 100));
            group.Run(group.Options.HeartbeatInterval);
        }

        // The leader has freed space, but the follower has not.
        SnapshotRules.FinishSnapshot(group[1]);
        for (var i = 0; i < 6; i++)
            group.Propose(group[1], new string('y', 100));
        group.Run(TimeSpan.FromSeconds(1));
        var asked = group[2].EffectsOf(EffectKind.TakeSnapshot).Last().Snapshot;
        group.ClearRecorded();
        group.Run(TimeSpan.FromSeconds(1));
        Assert.True(group[2].Replica.LastEntry.Index < group[1].Replica.LastEntry.Index);
        Assert.Empty(group[2].SentTo<AppendResponse>(group[1]));
        Assert.InRange(group[1].SentTo<AppendEntries>(group[2]).Count(), 0, 12);

        group[2].Step(Input.SnapshotTaken(asked with { Length = 10, Digest = 1234 }));
        group.RunUntil(() => group[2].Replica.LastEntry == group[1].Replica.LastEntry);
    }

    [Fact]
    [Hazard(51)]
    public void A_command_that_is_too_large_is_refused_alone()
    {
        var group = TestGroup.WithLeader(1, new RaftOptions { MaxCommandBytes = 10 });
        var proposals = new[]
        {
            new Proposal(1, EntryKind.Command, new byte[5]), new Proposal(2, EntryKind.Command, new byte[11]),
            new Proposal(3, EntryKind.Command, new byte[5]),
        };

        group[1].Step(Input.Proposed(proposals));

        var refused = Assert.Single(group[1].EffectsOf(EffectKind.Refused));
        Assert.Equal(RefusalReason.TooLarge, refused.Reason);
        Assert.Equal([2], refused.Proposals.ToArray().Select(proposal => proposal.Waiter));
        Assert.Equal([2, 3], group[1].EffectsOf(EffectKind.Admitted).Select(admitted => admitted.Index.Value));
    }

    [Fact]
    public void Internal_entry_kinds_cannot_be_proposed()
    {
        var group = TestGroup.WithLeader(1);

        group[1].Step(
            Input.Proposed(new[] { new Proposal(1, EntryKind.Configuration, new byte[5]), new Proposal(2, EntryKind.Noop, default) }));

        Assert.All(group[1].EffectsOf(EffectKind.Refused), refused => Assert.Equal(RefusalReason.Invalid, refused.Reason));
        Assert.Equal(2, group[1].EffectsOf(EffectKind.Refused).Count());
    }

    [Fact]
    public void Pending_reads_are_bounded()
    {
        var group = TestGroup.WithLeader(3, new RaftOptions { MaxPendingReads = 2 });
        group.Read(group[1]);
        group.Read(group[1]);
        group.Read(group[1]);
        group.Read(group[2]);
        group.Read(group[2]);
        group.Read(group[2]);

        Assert.Equal(RefusalReason.Overloaded, Assert.Single(group[1].EffectsOf(EffectKind.ReadFailed)).Reason);
        Assert.Equal(RefusalReason.Overloaded, Assert.Single(group[2].EffectsOf(EffectKind.ReadFailed)).Reason);
    }

    [Fact]
    public void Messages_held_for_a_slow_disk_are_bounded()
    {
        var group = TestGroup.Of(3, new RaftOptions { MaxHeldMessages = Configuration.MaxMembers });
        group[2].WritesAtOnce = false;
        for (var round = 1; round <= 40; round++)
            group.Inject(group[1], group[2], 3, new Heartbeat(1, round, LogIndex.Zero, 0));

        group[2].FinishAllWrites();

        Assert.Equal(
            Enumerable.Range(9, 32).Select(round => (long)round),
            group[2].SentTo<HeartbeatResponse>(group[1]).Select(answer => answer.Round));
    }

    [Fact]
    public void MaxHeldMessages_must_fit_a_vote_request_to_every_member()
    {
        var tooFew = new RaftOptions { MaxHeldMessages = Configuration.MaxMembers - 1 };
        Assert.Equal(nameof(RaftOptions.MaxHeldMessages), Assert.Throws<ArgumentException>(tooFew.Validate).ParamName);
    }

    [Fact]
    public void Every_limit_is_checked()
    {
        foreach (var property in typeof(RaftOptions).GetProperties().Where(
            property => property.CanWrite && property.Name != nameof(RaftOptions.Seed)))
        {
            var options = new RaftOptions() with { };
            property.SetValue(
                options,
                property.PropertyType == typeof(TimeSpan) ? TimeSpan.FromTicks(-1) : Convert.ChangeType(-1, property.PropertyType, null));
            var failure = Assert.ThrowsAny<ArgumentException>(options.Validate);
            Assert.NotNull(failure.ParamName);
        }
    }

    /// <summary>Returns a group whose log exceeds the limit in its options, but not its threshold.</summary>
    private static TestGroup WithRaisedThreshold()
    {
        var group = TestGroup.WithLeader(2, Bounded with { SnapshotAfterBytes = 250 });
        group[1].Step(Input.SnapshotThresholdChanged(3000));
        group[2].Step(Input.SnapshotThresholdChanged(3000));
        Commit(group, 12);
        return group;
    }

    private static void Commit(TestGroup group, int commands)
    {
        for (var i = 0; i < commands; i++)
        {
            group.Propose(group[1], new string('x', 100));
            group.Settle();
        }
    }

    /// <summary>Proposes until the log is full.</summary>
    private static void Fill(TestGroup group)
    {
        for (var i = 0; i < 20; i++)
            group.Propose(group[1], new string('x', 100));
        Assert.Contains(group[1].EffectsOf(EffectKind.Refused), refused => refused.Reason == RefusalReason.Overloaded);
    }
}
