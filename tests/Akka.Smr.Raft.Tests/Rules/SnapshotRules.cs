using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>Snapshots (§5.1, §5.3): when they are taken, what they contain, and how they are reconciled with a log.</summary>
public sealed class SnapshotRules
{
    private static readonly RaftOptions Small = new() { SnapshotAfterEntries = 4, TrailingEntries = 0 };

    [Fact]
    public void Snapshot_is_requested_when_the_log_reaches_the_threshold()
    {
        var group = TestGroup.WithLeader(1, Small);
        for (var i = 0; i < 5; i++)
            group.Propose(group[1], "x");

        var asked = Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot)).Snapshot;

        Assert.Equal(new LogIndex(4), asked.Id.Index);
        Assert.Equal(group[1].Replica.Configuration, asked.Configuration);
        Assert.Equal(group[1].AppliedEntries[3].ClusterTimeTicks, asked.ClusterTimeTicks);
    }

    [Fact]
    public void Explicitly_requested_snapshot_ignores_the_thresholds()
    {
        var group = TestGroup.WithLeader(1);
        group.Propose(group[1], "x");

        group[1].Step(Input.SnapshotWanted());

        Assert.Equal(group[1].Replica.AppliedIndex, Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot)).Snapshot.Id.Index);
    }

    [Fact]
    public void Snapshot_request_without_new_entries_is_dropped_and_not_deferred()
    {
        var group = TestGroup.WithLeader(1);
        group.Propose(group[1], "x");
        group[1].Step(Input.SnapshotWanted());
        group[1].Step(Input.SnapshotWanted());
        FinishSnapshot(group[1]);
        group[1].Step(Input.SnapshotWanted());
        group[1].ClearRecorded();

        group.Propose(group[1], "y");

        Assert.Empty(group[1].EffectsOf(EffectKind.TakeSnapshot));
    }

    [Fact]
    [Hazard(39)]
    public void Nothing_is_compacted_before_a_record_that_points_to_the_snapshot_is_durable()
    {
        var group = TestGroup.WithLeader(1, Small);
        for (var i = 0; i < 3; i++)
            group.Propose(group[1], "x");
        group[1].WritesAtOnce = false;
        FinishSnapshot(group[1]);
        Assert.Equal(LogIndex.Zero, group[1].State.Log.Base.Index);
        Assert.Empty(group[1].EffectsOf(EffectKind.Compact));

        group[1].FinishWrite();

        Assert.Equal(new LogIndex(4), group[1].State.Log.Base.Index);
        Assert.Single(group[1].EffectsOf(EffectKind.Compact));
        Assert.NotNull(group[1].Disk[^1].HardState);
    }

    [Fact]
    [Hazard(39)]
    public void Entries_applied_after_a_snapshot_are_not_compacted_with_it()
    {
        var group = TestGroup.WithLeader(1, Small);
        for (var i = 0; i < 7; i++)
            group.Propose(group[1], "x");
        FinishSnapshot(group[1]);

        Assert.Equal(new LogIndex(4), Assert.Single(group[1].EffectsOf(EffectKind.Compact)).Index);
    }

    [Fact]
    public void Trailing_entries_are_kept_for_slightly_lagging_followers()
    {
        var group = TestGroup.WithLeader(1, Small with { TrailingEntries = 3 });
        for (var i = 0; i < 3; i++)
            group.Propose(group[1], "x");

        FinishSnapshot(group[1]);

        Assert.Equal(new LogIndex(1), group[1].State.Log.Base.Index);
    }

    [Fact]
    public void Trailing_entries_are_also_bounded_in_bytes()
    {
        var group = TestGroup.WithLeader(1, Small with { TrailingEntries = 3, TrailingBytes = 600 });
        for (var i = 0; i < 3; i++)
            group.Propose(group[1], new string('x', 200));

        FinishSnapshot(group[1]);

        Assert.Equal(new LogIndex(2), group[1].State.Log.Base.Index);
    }

    [Fact]
    public void Failing_snapshots_are_retried_with_backoff()
    {
        var group = TestGroup.WithLeader(1, Small);
        for (var i = 0; i < 3; i++)
            group.Propose(group[1], "x");
        var asked = new List<int>();
        for (var seconds = 0; seconds < 60; seconds++)
        {
            if (group[1].EffectsOf(EffectKind.TakeSnapshot).Any())
            {
                asked.Add(seconds);
                group.ClearRecorded();
                group[1].Step(Input.SnapshotNotTaken());
            }

            group.Propose(group[1], "y");
            group.Run(TimeSpan.FromSeconds(1));
        }

        Assert.Equal([0, 1, 5, 13, 29], asked);
        group.Run(TimeSpan.FromSeconds(10));
        FinishSnapshot(group[1]);
        group.ClearRecorded();
        for (var i = 0; i < 4; i++)
            group.Propose(group[1], "z");
        Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot));
    }

    [Fact]
    public void Failed_snapshot_is_retried_after_the_next_entry()
    {
        var group = TestGroup.WithLeader(1, Small);
        for (var i = 0; i < 3; i++)
            group.Propose(group[1], "x");
        group[1].Step(Input.SnapshotNotTaken());
        Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot));

        group.Propose(group[1], "y");

        Assert.Equal(2, group[1].EffectsOf(EffectKind.TakeSnapshot).Count());
    }

    [Fact]
    public void Member_that_joined_by_log_replay_takes_snapshots()
    {
        var group = TestGroup.WithLeader(1);
        var joined = group.AddBlank(TestGroup.Named(2));
        group.Propose(group[1], "x");
        group.Change(group[1], new Member(TestGroup.Named(1), MemberRole.Voter), new Member(TestGroup.Named(2), MemberRole.Learner));
        group.Run(TimeSpan.FromMilliseconds(300));
        Assert.Null(joined.State.Snapshot);

        joined.Step(Input.SnapshotWanted());
        FinishSnapshot(joined);

        Assert.Equal(joined.Replica.AppliedIndex, joined.Replica.SnapshotId.Index);
        Assert.Equal(group[1].Replica.Configuration!.ToString(), joined.State.Snapshot!.Configuration.ToString());
    }

    [Fact]
    [Hazard(28)]
    [Hazard(29)]
    public void The_configuration_in_a_snapshot_is_the_one_as_of_its_index()
    {
        var group = TestGroup.WithLeader(2, Small);
        var before = group[1].Replica.Configuration;
        group[1].AppliesAtOnce = false;
        for (var i = 0; i < 3; i++)
            group.Propose(group[1], "x");
        group.Settle();
        group.Cut(group[1], group[2]);
        group.Change(group[1], new Member(TestGroup.Named(1), MemberRole.Voter));
        Assert.True(group[1].Replica.Configuration!.IsJoint);

        Assert.Same(before, Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot)).Snapshot.Configuration);
    }

    [Fact]
    [Hazard(37)]
    public void Leader_with_a_fully_compacted_log_catches_up_an_empty_follower()
    {
        var group = TestGroup.WithLeader(1, Small);
        for (var i = 0; i < 3; i++)
            group.Propose(group[1], "x");
        FinishSnapshot(group[1]);
        var blank = group.AddBlank(TestGroup.Named(2));
        group.Change(group[1], new Member(TestGroup.Named(1), MemberRole.Voter), new Member(TestGroup.Named(2), MemberRole.Voter));
        group.Run(TimeSpan.FromMilliseconds(300));
        var sent = Assert.Single(group[1].EffectsOf(EffectKind.SendSnapshot)).Snapshot;
        Assert.Equal(sent, Assert.Single(blank.EffectsOf(EffectKind.StageSnapshot)).Snapshot);

        blank.Step(Input.SnapshotStaged(sent.Transfer));
        group.RunUntil(() => blank.State.Own is { IsVoter: true } && !blank.Replica.Configuration!.IsJoint);

        Assert.Single(blank.EffectsOf(EffectKind.InstallSnapshot));
        Assert.Equal(group[1].Replica.LastEntry, blank.Replica.LastEntry);
    }

    [Fact]
    [Hazard(35)]
    public void A_snapshot_at_or_below_the_commit_index_is_only_acknowledged()
    {
        var group = TestGroup.WithLeader(3);
        group.Propose(group[1], "a");
        group.Settle();
        group.ClearRecorded();

        group.Inject(group[1], group[2], 1, new InstallSnapshot(9, Offer(group, 2, 1)));

        Assert.True(Assert.Single(group[2].SentTo<InstallSnapshotResponse>(group[1])).Installed);
        Assert.Empty(group[2].EffectsOf(EffectKind.StageSnapshot));
    }

    [Fact]
    [Hazard(35)]
    public void A_suffix_that_matches_is_kept_with_its_configurations()
    {
        var group = TestGroup.Of(3);
        StorageRules.Append(group, group[1], 1, EntryId.Zero, (1, 1), (2, 1), (3, 1));
        var configuration = Configuration.Create([new Member(TestGroup.Named(8), MemberRole.Voter)]);
        var entry = new Entry(StorageRules.Id(4, 1), EntryKind.Configuration, 4, 0, ConfigurationCodec.Encode(configuration));
        group.Inject(group[1], group[2], 1, new AppendEntries(1, StorageRules.Id(3, 1), LogIndex.Zero, new[] { entry }));

        group.Inject(group[1], group[2], 1, new InstallSnapshot(1, Offer(group, 2, 1)));

        Assert.Equal(StorageRules.Id(4, 1), group[2].Replica.LastEntry);
        Assert.Equal(new LogIndex(2), group[2].Replica.CommitIndex);
        Assert.Equal(configuration.ToString(), group[2].Replica.Configuration!.ToString());
        Assert.Empty(group[2].EffectsOf(EffectKind.StageSnapshot));
    }

    [Fact]
    [Hazard(35)]
    public void A_log_that_conflicts_with_a_snapshot_is_replaced()
    {
        var group = TestGroup.Of(3);
        StorageRules.Append(group, group[1], 1, EntryId.Zero, (1, 1), (2, 1), (3, 1), (4, 1));
        var meta = Offer(group, 3, 2);
        group.Inject(group[3], group[2], 2, new InstallSnapshot(1, meta));
        group[2].WritesAtOnce = false;
        group[2].ClearRecorded();

        group[2].Step(Input.SnapshotStaged(meta.Transfer));
        Assert.Empty(group[2].EffectsOf(EffectKind.InstallSnapshot));
        Assert.Empty(group[2].Sent);
        group[2].FinishWrite();

        Assert.Equal(meta.Id, group[2].Replica.LastEntry);
        Assert.Single(group[2].EffectsOf(EffectKind.InstallSnapshot));
        Assert.Equal(new LogIndex(3), Assert.Single(group[2].SentTo<AppendResponse>(group[3])).Index);
        Assert.Empty(group[2].ReadDisk().Entries);
    }

    [Fact]
    [Hazard(39)]
    public void Later_snapshot_does_not_compact_before_the_state_machine_installs_the_earlier_one()
    {
        var group = TestGroup.Of(3);
        group[2].AppliesAtOnce = false;
        foreach (var meta in new[] { Offer(group, 3, 2), Offer(group, 5, 2) })
        {
            group.Inject(group[3], group[2], 2, new InstallSnapshot(1, meta));
            group[2].Step(Input.SnapshotStaged(meta.Transfer));
        }

        Assert.Equal(2, group[2].EffectsOf(EffectKind.InstallSnapshot).Count());
        group[2].Step(Input.Applied(new LogIndex(3)));
        Assert.Empty(group[2].EffectsOf(EffectKind.Compact));

        group[2].Step(Input.Applied(new LogIndex(5)));

        Assert.Equal(new LogIndex(5), Assert.Single(group[2].EffectsOf(EffectKind.Compact)).Index);
    }

    [Fact]
    [Hazard(36)]
    public void Snapshot_transfer_can_continue_from_another_leader()
    {
        var group = TestGroup.Of(3);
        var meta = Offer(group, 5, 1);
        group.Inject(group[1], group[2], 1, new InstallSnapshot(1, meta));
        group.Inject(group[1], group[2], 1, new InstallSnapshot(1, meta));
        group.Inject(group[3], group[2], 2, new InstallSnapshot(1, meta));

        Assert.Equal([group[1].Identity, group[3].Identity], group[2].EffectsOf(EffectKind.StageSnapshot).Select(staged => staged.To));
        group[2].Step(Input.SnapshotStaged(meta.Transfer));
        Assert.Equal(meta.Id, group[2].Replica.LastEntry);
    }

    [Fact]
    [Hazard(36)]
    public void Newer_snapshot_replaces_the_one_in_transfer()
    {
        var group = TestGroup.Of(3);
        var older = Offer(group, 5, 1);
        var newer = Offer(group, 7, 1);
        group.Inject(group[1], group[2], 1, new InstallSnapshot(1, older));
        group.Inject(group[1], group[2], 1, new InstallSnapshot(1, newer));

        group[2].Step(Input.SnapshotStaged(older.Transfer));
        Assert.Equal(EntryId.Zero, group[2].Replica.LastEntry);
        group[2].Step(Input.SnapshotStaged(newer.Transfer));

        Assert.Equal(newer.Id, group[2].Replica.LastEntry);
    }

    [Fact]
    [Hazard(36)]
    public void Log_after_a_snapshot_in_transfer_is_kept_until_the_transfer_ends()
    {
        var single = TestGroup.WithLeader(1, Small);
        for (var i = 0; i < 3; i++)
            single.Propose(single[1], "x");
        FinishSnapshot(single[1]);
        single.AddBlank(TestGroup.Named(2));
        single.Change(single[1], new Member(TestGroup.Named(1), MemberRole.Voter), new Member(TestGroup.Named(2), MemberRole.Learner));
        single.Run(TimeSpan.FromMilliseconds(300));
        Assert.Single(single[1].EffectsOf(EffectKind.SendSnapshot));
        for (var i = 0; i < 9; i++)
            single.Propose(single[1], "y");
        FinishSnapshot(single[1]);
        Assert.Equal(new LogIndex(4), single[1].State.Log.Base.Index);

        single[1].Step(
            Input.SnapshotSendEnded(new MemberId(2), single[1].EffectsOf(EffectKind.SendSnapshot).First().Snapshot.Transfer, false));
        Assert.Null(single[1].State.Compaction.PinnedAt);
    }

    [Fact]
    public void Transfer_is_cancelled_when_the_follower_does_not_respond()
    {
        var group = TestGroup.WithLeader(1, Small with { SnapshotTransferTimeout = TimeSpan.FromSeconds(3) });
        for (var i = 0; i < 3; i++)
            group.Propose(group[1], "x");
        FinishSnapshot(group[1]);
        var blank = group.AddBlank(TestGroup.Named(2));
        group.Change(group[1], new Member(TestGroup.Named(1), MemberRole.Voter), new Member(TestGroup.Named(2), MemberRole.Learner));
        group.Run(TimeSpan.FromMilliseconds(300));
        blank.Crash();

        group.Run(TimeSpan.FromSeconds(4));

        Assert.Single(group[1].EffectsOf(EffectKind.CancelSnapshot));
        Assert.Null(group[1].State.Compaction.PinnedAt);
    }

    /// <summary>Reports the most recently requested snapshot as durable.</summary>
    internal static void FinishSnapshot(TestMember member)
    {
        var meta = member.EffectsOf(EffectKind.TakeSnapshot).Last().Snapshot;
        member.Step(Input.SnapshotTaken(meta with { Length = 10, Digest = 1234 }));
    }

    private static SnapshotMeta Offer(TestGroup group, long index, long term) =>
        group.BootstrapSnapshot with
        {
            Id = StorageRules.Id(index, term),
            Creator = new StorageId(55),
            Length = 7,
            Digest = 99,
            ClusterTimeTicks = index
        };
}
