using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>Snapshots that arrive late or never, and what is compacted in the meantime (§5.1, §5.3).</summary>
public sealed class LateSnapshotRules
{
    private static readonly RaftOptions Small = new() { SnapshotAfterEntries = 4, TrailingEntries = 0 };

    [Fact]
    [Hazard(35)]
    public void Snapshot_below_the_compacted_prefix_is_only_acknowledged()
    {
        var group = TestGroup.WithLeader(3, Small);
        var old = group.BootstrapSnapshot with
        {
            Id = new EntryId(new LogIndex(2), new Term(1)),
            Creator = group[1].Identity.Storage,
            Length = 1,
            Digest = 1
        };
        for (var i = 0; i < 5; i++)
            group.Propose(group[1], "x");
        group.Settle();
        var asked = Assert.Single(group[2].EffectsOf(EffectKind.TakeSnapshot)).Snapshot;
        group[2].Step(Input.SnapshotTaken(asked with { Length = 1, Digest = 1 }));
        Assert.True(group[2].State.Log.Base.Index > old.Id.Index);
        group.ClearRecorded();

        group.Inject(group[1], group[2], 1, new InstallSnapshot(1, old));

        Assert.True(Assert.Single(group[2].SentTo<InstallSnapshotResponse>(group[1])).Installed);
        Assert.Empty(group[2].EffectsOf(EffectKind.StageSnapshot));
    }

    [Fact]
    [Hazard(39)]
    public void Later_snapshot_does_not_compact_before_the_restart_snapshot_is_installed()
    {
        var group = TestGroup.WithLeader(1, Small);
        Fill(group);
        group[1].Crash();
        group[1].AppliesAtOnce = false;
        group[1].Restart();
        var first = group[1].EffectsOf(EffectKind.InstallSnapshot).Last().Snapshot.Id.Index;
        group.Elect(1);
        Fill(group);
        Assert.Empty(group[1].EffectsOf(EffectKind.Compact));

        group[1].Step(Input.Applied(first));

        Assert.True(Assert.Single(group[1].EffectsOf(EffectKind.Compact)).Index > first);
    }

    [Fact]
    [Hazard(36)]
    public void Lost_snapshot_is_resent_or_replaced_by_a_newer_one()
    {
        var group = TestGroup.WithLeader(1, Small);
        Fill(group);
        group.AddBlank(TestGroup.Named(2));
        group.Change(group[1], new Member(TestGroup.Named(1), MemberRole.Voter), new Member(TestGroup.Named(2), MemberRole.Learner));
        group.Run(group.Options.HeartbeatInterval);
        var older = Assert.Single(Sent()).Transfer;

        // All chunks have arrived, but the follower does not confirm the snapshot.
        group[1].Step(Input.SnapshotSendEnded(new MemberId(2), older, true));
        group.Run(group.Options.ElectionTimeoutMin + (2 * group.Options.HeartbeatInterval));
        Assert.Equal([older, older], Sent().Select(meta => meta.Transfer));

        group[1].Step(Input.SnapshotSendEnded(new MemberId(2), older, true));
        Fill(group);
        group.Run(group.Options.ElectionTimeoutMin + (2 * group.Options.HeartbeatInterval));
        Assert.Equal([older, older, group[1].State.Snapshot!.Transfer], Sent().Select(meta => meta.Transfer));

        IEnumerable<SnapshotMeta> Sent() => group[1].EffectsOf(EffectKind.SendSnapshot).Select(effect => effect.Snapshot);
    }

    [Fact]
    public void Routine_request_during_a_snapshot_causes_no_second_one()
    {
        var group = TestGroup.WithLeader(1, new RaftOptions());
        group.Propose(group[1], "x");
        group[1].Step(Input.RoutineSnapshotWanted());
        group.Propose(group[1], "y");

        group[1].Step(Input.RoutineSnapshotWanted());
        SnapshotRules.FinishSnapshot(group[1]);

        Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot));
        group[1].Step(Input.RoutineSnapshotWanted());
        Assert.Equal(2, group[1].EffectsOf(EffectKind.TakeSnapshot).Count());
    }

    [Fact]
    public void Paced_request_during_a_snapshot_causes_a_second_one_and_neither_is_awaited()
    {
        var group = TestGroup.WithLeader(1, new RaftOptions());
        group.Propose(group[1], "x");
        group[1].Step(Input.PacedSnapshotWanted());
        group.Propose(group[1], "y");

        group[1].Step(Input.PacedSnapshotWanted());
        Assert.False(group[1].State.Snapshots.IsAwaited);
        SnapshotRules.FinishSnapshot(group[1]);

        Assert.Equal(2, group[1].EffectsOf(EffectKind.TakeSnapshot).Count());
    }

    /// <summary>Appends enough entries to trigger a snapshot, and completes the snapshot.</summary>
    private static void Fill(TestGroup group)
    {
        for (var i = 0; i < Small.SnapshotAfterEntries; i++)
            group.Propose(group[1], "x");
        SnapshotRules.FinishSnapshot(group[1]);
    }
}
