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
    public void Another_one_is_taken_at_once_though_there_is_nothing_new_to_save_and_the_follower_gets_that()
    {
        var group = Sending(out var damaged);

        Find(group, damaged);

        var next = Assert.Single(group[1].Asked(EffectKind.TakeSnapshot)).Snapshot;
        Assert.Equal((damaged.Id, damaged.Configuration), (next.Id, next.Configuration));
        group.Run(TimeSpan.FromSeconds(1));
        Assert.Empty(group[1].Asked(EffectKind.SendSnapshot));

        SnapshotRules.FinishSnapshot(group[1]);
        group.Run(TimeSpan.FromSeconds(1));

        Assert.Equal(next.Id, Assert.Single(group[1].Asked(EffectKind.SendSnapshot)).Snapshot.Id);
    }

    [Fact]
    public void Nothing_needs_to_be_committed_for_it_so_that_the_follower_may_be_the_one_that_the_quorum_lacks()
    {
        var group = Sending(out var damaged);
        group[2].Crash();
        Find(group, damaged);
        SnapshotRules.FinishSnapshot(group[1]);
        group.RunUntil(() => group[1].Asked(EffectKind.SendSnapshot).Any());

        group[3].Step(Input.SnapshotStaged(group[1].Asked(EffectKind.SendSnapshot).Last().Snapshot.Transfer));
        group.Propose(group[1], "y");

        group.RunUntil(() => group[1].Commands.Last() == "y");
    }

    [Fact]
    public void One_that_is_being_taken_will_do()
    {
        var group = Sending(out var damaged);
        group.Propose(group[1], "y");
        group.Settle();
        group[1].Step(Input.SnapshotWanted());
        Assert.Single(group[1].Asked(EffectKind.TakeSnapshot));

        Find(group, damaged);
        SnapshotRules.FinishSnapshot(group[1]);
        group.Run(TimeSpan.FromSeconds(1));
        group.Propose(group[1], "z");
        group.Settle();

        Assert.Single(group[1].Asked(EffectKind.TakeSnapshot));
        Assert.Single(group[1].Asked(EffectKind.SendSnapshot));
    }

    [Fact]
    public void A_leader_that_can_take_no_other_hands_over_to_a_member_that_needs_none()
    {
        var group = Sending(out var damaged);
        Find(group, damaged);
        group.Forget();

        group[1].Step(Input.SnapshotNotTaken());
        group.RunUntil(() => group.Leader == group[2]);

        // The former leader still needs a snapshot of its own to restart from.
        group.RunUntil(() => group[1].Asked(EffectKind.TakeSnapshot).Any());
    }

    [Fact]
    public void It_leads_on_while_everybody_else_needs_a_snapshot_too_and_tries_again()
    {
        var group = Sending(out var damaged);
        group[2].Crash();
        group.Run(2 * group.Options.ElectionTimeoutMin);
        Find(group, damaged);
        group[1].Forget();

        group[1].Step(Input.SnapshotNotTaken());
        group.Propose(group[1], "y");

        Assert.Single(group[1].Asked(EffectKind.Admitted));
    }

    [Fact]
    public void What_is_said_of_an_older_one_means_nothing()
    {
        var group = Sending(out var damaged);

        group[1].Step(Input.SnapshotDamaged(damaged.Transfer with { Digest = 1 }));

        Assert.Empty(group[1].Asked(EffectKind.TakeSnapshot));
        Assert.False(group[1].State.IsSnapshotDamaged);
    }

    /// <summary>Returns a group of three: member 1 leads, member 2 is up to date, and member 3 is being sent the snapshot.</summary>
    private static TestGroup Sending(out SnapshotMeta sent)
    {
        var group = TestGroup.Led(3, Small);
        group[3].Crash();
        for (var i = 0; i < 3; i++)
            group.Propose(group[1], "x");
        group.Settle();
        SnapshotRules.FinishSnapshot(group[1]);
        group[3].Restart();
        group.RunUntil(() => group[1].Asked(EffectKind.SendSnapshot).Any());
        sent = group[1].Asked(EffectKind.SendSnapshot).Single().Snapshot;
        Assert.Equal(group[1].Replica.LastEntry, sent.Id);
        group.Forget();
        return group;
    }

    private static void Find(TestGroup group, SnapshotMeta damaged)
    {
        group[1].Step(Input.SnapshotDamaged(damaged.Transfer));
        group[1].Step(Input.SnapshotSendEnded(new MemberId(3), damaged.Transfer, false));
        group.Settle();
    }
}
