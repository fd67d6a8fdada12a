using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>
/// The leader finds its snapshot corrupt while sending it (§5.3). A follower that needs a snapshot gets another one, from this leader or
/// the next.
/// </summary>
[Hazard(44)]
public sealed class DamagedSnapshotRules
{
    private static readonly RaftOptions Small = new() { SnapshotAfterEntries = 4, TrailingEntries = 0 };

    [Fact]
    public void Corrupt_snapshot_is_replaced_immediately_without_new_entries_and_sent_to_the_follower()
    {
        var group = Sending(out var damaged);

        ReportCorruption(group, damaged);

        var next = Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot)).Snapshot;
        Assert.Equal((damaged.Id, damaged.Configuration), (next.Id, next.Configuration));
        group.Run(TimeSpan.FromSeconds(1));
        Assert.Empty(group[1].EffectsOf(EffectKind.SendSnapshot));

        SnapshotRules.FinishSnapshot(group[1]);
        group.Run(TimeSpan.FromSeconds(1));

        Assert.Equal(next.Id, Assert.Single(group[1].EffectsOf(EffectKind.SendSnapshot)).Snapshot.Id);
    }

    [Fact]
    public void Corrupt_snapshot_is_replaced_without_a_commit_when_the_quorum_needs_the_receiving_follower()
    {
        var group = Sending(out var damaged);
        group[2].Crash();
        ReportCorruption(group, damaged);
        SnapshotRules.FinishSnapshot(group[1]);
        group.RunUntil(() => group[1].EffectsOf(EffectKind.SendSnapshot).Any());

        group[3].Step(Input.SnapshotStaged(group[1].EffectsOf(EffectKind.SendSnapshot).Last().Snapshot.Transfer));
        group.Propose(group[1], "y");

        group.RunUntil(() => group[1].Commands.Last() == "y");
    }

    [Fact]
    public void Snapshot_in_progress_replaces_the_corrupt_one()
    {
        var group = Sending(out var damaged);
        group.Propose(group[1], "y");
        group.Settle();
        group[1].Step(Input.SnapshotWanted());
        Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot));

        ReportCorruption(group, damaged);
        SnapshotRules.FinishSnapshot(group[1]);
        group.Run(TimeSpan.FromSeconds(1));
        group.Propose(group[1], "z");
        group.Settle();

        Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot));
        Assert.Single(group[1].EffectsOf(EffectKind.SendSnapshot));
    }

    [Fact]
    public void Leader_that_cannot_replace_its_snapshot_transfers_leadership_to_an_up_to_date_member()
    {
        var group = Sending(out var damaged);
        ReportCorruption(group, damaged);
        group.ClearRecorded();

        group[1].Step(Input.SnapshotNotTaken());
        group.RunUntil(() => group.Leader == group[2]);

        // The former leader still needs a snapshot of its own to restart from.
        group.RunUntil(() => group[1].EffectsOf(EffectKind.TakeSnapshot).Any());
    }

    [Fact]
    public void Leader_that_cannot_replace_its_snapshot_keeps_leading_when_no_member_is_up_to_date()
    {
        var group = Sending(out var damaged);
        group[2].Crash();
        group.Run(2 * group.Options.ElectionTimeoutMin);
        ReportCorruption(group, damaged);
        group[1].ClearRecorded();

        group[1].Step(Input.SnapshotNotTaken());
        group.Propose(group[1], "y");

        Assert.Single(group[1].EffectsOf(EffectKind.Admitted));
    }

    [Fact]
    public void Corruption_report_for_another_snapshot_is_ignored()
    {
        var group = Sending(out var damaged);

        group[1].Step(Input.SnapshotDamaged(damaged.Transfer with { Digest = 1 }));

        Assert.Empty(group[1].EffectsOf(EffectKind.TakeSnapshot));
        Assert.False(group[1].State.Snapshots.IsLatestCorrupt);
    }

    /// <summary>Returns a group of three: member 1 leads, member 2 is up to date, and member 3 is being sent the snapshot.</summary>
    private static TestGroup Sending(out SnapshotMeta sent)
    {
        var group = TestGroup.WithLeader(3, Small);
        group[3].Crash();
        for (var i = 0; i < 3; i++)
            group.Propose(group[1], "x");
        group.Settle();
        SnapshotRules.FinishSnapshot(group[1]);
        group[3].Restart();
        group.RunUntil(() => group[1].EffectsOf(EffectKind.SendSnapshot).Any());
        sent = group[1].EffectsOf(EffectKind.SendSnapshot).Single().Snapshot;
        Assert.Equal(group[1].Replica.LastEntry, sent.Id);
        group.ClearRecorded();
        return group;
    }

    private static void ReportCorruption(TestGroup group, SnapshotMeta damaged)
    {
        group[1].Step(Input.SnapshotDamaged(damaged.Transfer));
        group[1].Step(Input.SnapshotSendEnded(new MemberId(3), damaged.Transfer, false));
        group.Settle();
    }
}
