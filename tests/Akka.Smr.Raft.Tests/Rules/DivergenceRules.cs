using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>A member whose state machine contradicts the log keeps the quorum alive, but does not apply, save or lead.</summary>
[Hazard(89)]
[Trait("Category", "Slow")]
public sealed class DivergenceRules
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void Diverged_followers_store_entries_but_apply_and_save_nothing()
    {
        var group = WithDiverged(2, 3);

        group.Propose(group[1], "y");
        group.Run(Second);
        group[2].Step(Input.SnapshotWanted());

        Assert.Equal(["x", "y"], group[1].Commands);
        Assert.Equal(["x"], group[2].Commands);
        Assert.Equal(group[1].Replica.LastEntry, group[2].ReadDisk().Entries[^1].Id);
        Assert.Empty(group[2].EffectsOf(EffectKind.TakeSnapshot));
    }

    [Fact]
    public void Diverged_followers_never_campaign_but_vote()
    {
        var group = WithDiverged(2, 3);
        group[1].Crash();
        group.Run(10 * Second);
        Assert.DoesNotContain(group[2].Sent.Concat(group[3].Sent), sent => sent.Body is PreVote or RequestVote);

        group[1].Restart();

        group.RunUntil(() => group.Leader == group[1]);
    }

    [Fact]
    public void Diverged_leader_hands_over_to_a_member_that_has_not_diverged()
    {
        var group = WithDiverged(2);
        group.Run(Second);

        group[1].Step(Input.Diverged());
        group.Settle();

        Assert.Same(group[3], group.Leader);
    }

    [Fact]
    public void Transfer_to_a_diverged_member_is_refused()
    {
        var group = WithDiverged(2);
        group.Run(Second);

        group.Transfer(group[1], 2);

        Assert.Equal(ChangeOutcome.Refused, Assert.Single(group[1].EffectsOf(EffectKind.TransferDone)).Outcome);
    }

    [Fact]
    public void Snapshot_in_progress_is_discarded_on_divergence()
    {
        var group = WithDiverged();
        group[2].Step(Input.SnapshotWanted());

        group[2].Step(Input.Diverged());
        SnapshotRules.FinishSnapshot(group[2]);

        Assert.Equal(EntryId.Zero, group[2].Replica.SnapshotId);
    }

    [Fact]
    public void Leader_takes_one_snapshot_when_a_follower_diverges_and_does_not_send_it_unasked()
    {
        var group = WithDiverged(2);
        group.Run(Second);
        SnapshotRules.FinishSnapshot(group[1]);
        group.Propose(group[1], "y");
        group.Run(Second);

        Assert.Single(group[1].EffectsOf(EffectKind.TakeSnapshot));
        Assert.Empty(group[1].EffectsOf(EffectKind.SendSnapshot));
    }

    [Fact]
    public void Requested_snapshot_replaces_the_state_and_keeps_the_acknowledged_log()
    {
        var group = Sending(out var snapshot);
        group[3].Crash();
        group.Propose(group[1], "y");
        group.Run(Second);
        Assert.Equal(["x", "y"], group[1].Commands);

        group[2].Step(Input.SnapshotStaged(snapshot.Transfer));

        Assert.False(group[2].Replica.IsDiverged);
        Assert.Equal(snapshot, Assert.Single(group[2].EffectsOf(EffectKind.InstallSnapshot)).Snapshot);
        Assert.Equal(snapshot, group[2].ReadDisk().Snapshot);
        Assert.Equal(group[1].Replica.LastEntry, Assert.Single(group[2].ReadDisk().Entries).Id);
        Assert.Equal(["x", "y"], group[2].Commands);
    }

    [Fact]
    public void Failed_transfer_of_a_requested_snapshot_is_repeated()
    {
        var group = Sending(out var snapshot);

        group[1].Step(Input.SnapshotSendEnded(group[2].Identity.Member, snapshot.Transfer, succeeded: false));

        group.RunUntil(() => group[1].EffectsOf(EffectKind.SendSnapshot).Count() == 2);
    }

    [Fact]
    public void Snapshot_that_precedes_the_issued_entries_is_not_sent()
    {
        var group = WithDiverged();
        group[1].Step(Input.SnapshotWanted());
        SnapshotRules.FinishSnapshot(group[1]);
        group.Propose(group[1], "y");
        group.Run(Second);

        group[2].Step(Input.Diverged());
        group[2].Step(Input.ReplacementWanted());
        group.Run(Second);
        Assert.Empty(group[1].EffectsOf(EffectKind.SendSnapshot));
        SnapshotRules.FinishSnapshot(group[1]);
        group.Run(Second);

        Assert.Equal(group[1].Replica.LastEntry, Assert.Single(group[1].EffectsOf(EffectKind.SendSnapshot)).Snapshot.Id);
    }

    [Fact]
    public void Divergence_of_a_state_that_is_being_replaced_is_ignored()
    {
        var group = Sending(out var snapshot);
        group[2].AppliesAtOnce = false;
        group[2].Step(Input.SnapshotStaged(snapshot.Transfer));

        group[2].Step(Input.Diverged());

        Assert.False(group[2].Replica.IsDiverged);
    }

    [Fact]
    public void Full_logs_accept_the_receipt_that_their_snapshots_wait_for()
    {
        var options = new RaftOptions
        {
            MaxCommandBytes = 1024,
            MaxLogBytes = 1 << 20,
            SnapshotAfterBytes = 1 << 18,
            TrailingBytes = 0,
            MaxUncommittedBytes = 1 << 18,
        };
        var group = TestGroup.WithLeader(2, options);
        group.Run(Second);
        while (!group[1].EffectsOf(EffectKind.Refused).Any())
        {
            group.Propose(group[1], new string('x', 1000));
            group.Settle();
        }

        for (var i = 0; i < 3; i++)
        {
            group[1].Step(Input.Proposed(new[] { new Proposal(0, EntryKind.Receipt, new byte[1000]) }));
            group.Run(Second);
        }

        Assert.Equal(3, group[1].Replica.Read(LogIndex.Zero, group[1].Replica.LastEntry.Index, int.MaxValue).ToArray()
            .Count(entry => entry.Kind == EntryKind.Receipt));
        Assert.NotEqual(group[1].Replica.LastEntry, group[2].Replica.LastEntry);

        group[2].Step(Input.SnapshotAwaitsEntries());

        group.RunUntil(() => group[2].Replica.AppliedIndex == group[1].Replica.LastEntry.Index);
    }

    private static TestGroup WithDiverged(params long[] members)
    {
        var group = TestGroup.WithLeader(3);
        group.Propose(group[1], "x");
        group.Run(Second);
        foreach (var member in members)
            group[member].Step(Input.Diverged());
        return group;
    }

    private static TestGroup Sending(out SnapshotMeta snapshot)
    {
        var group = WithDiverged(2);
        group[2].Step(Input.ReplacementWanted());
        group.Run(Second);
        SnapshotRules.FinishSnapshot(group[1]);
        group.Run(Second);
        snapshot = Assert.Single(group[1].EffectsOf(EffectKind.SendSnapshot)).Snapshot;
        return group;
    }
}
