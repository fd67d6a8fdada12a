using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Tests.Support;
using Xunit;
using static Akka.Smr.Raft.Tests.Rules.MembershipRules;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>A standby copies committed entries without being a member, and applies only those that are released.</summary>
public sealed class CopyRules
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void Copied_entries_are_stored_but_applied_only_up_to_the_released_entry()
    {
        var (group, standby) = WithStandby();
        var (first, second) = (Commit(group, "a"), Commit(group, "b"));

        Copy(group[1], standby);
        Assert.Equal(second, standby.ReadDisk().Entries[^1].Id);
        Assert.Empty(standby.Commands);

        standby.Step(Input.Released(first));
        Assert.Equal(["a"], standby.Commands);
    }

    [Fact]
    public void Entries_that_arrive_after_their_release_are_applied_at_once()
    {
        var (group, standby) = WithStandby();
        standby.Step(Input.Released(Commit(group, "a")));
        Commit(group, "b");

        Copy(group[1], standby);

        Assert.Equal(["a"], standby.Commands);
    }

    [Fact]
    public void Restarted_standby_applies_its_log_up_to_the_released_entry_without_any_source()
    {
        var (group, standby) = WithStandby();
        var first = Commit(group, "a");
        Commit(group, "b");
        Copy(group[1], standby);
        standby.Crash();
        standby.Restart();

        standby.Step(Input.Released(first));

        Assert.Equal(["a"], standby.Commands);
    }

    [Fact]
    public void Standby_sends_nothing_and_never_campaigns()
    {
        var (group, standby) = WithStandby();
        Commit(group, "a");
        Copy(group[1], standby);
        group.Members.Where(member => member != standby).ToList().ForEach(static member => member.Crash());

        group.Run(20 * Second);

        Assert.Empty(standby.Sent);
    }

    [Fact]
    public void Entries_that_do_not_follow_the_log_are_dropped()
    {
        var (group, standby) = WithStandby();
        var (first, second) = (Commit(group, "a"), Commit(group, "b"));

        standby.Step(Input.Copied(first, group[1].Replica.Read(second.Index, second.Index, 1)));

        Assert.Equal((EntryId.Zero, 1), (standby.Replica.LastEntry, standby.Replica.DroppedMessages));
    }

    [Fact]
    public void Former_leader_replaces_its_uncommitted_entries_and_applies_none_of_them()
    {
        var group = TestGroup.WithLeader(3);
        var former = group[1];
        Commit(group, "a");
        group.Isolate(former);
        group.Propose(former, "never committed");
        group.Propose(former, "never committed either");
        group.RunUntil(() => former.Replica.Role != RoleKind.Leader && group.Leader is not null);
        var last = Commit(group, "b");

        former.Step(Input.Released(last));
        Assert.Equal(["a"], former.Commands);
        Copy(group.Leader!, former);

        Assert.Equal(["a", "b"], former.Commands);
        Assert.Equal(last.Term, former.Replica.Term);
    }

    [Fact]
    public void Entry_that_contradicts_a_copied_one_halts_the_standby()
    {
        var (group, standby) = WithStandby();
        var (first, second) = (Commit(group, "a"), Commit(group, "b"));
        Copy(group[1], standby);

        standby.Step(Input.Copied(first, new[] { new Entry(second with { Term = new Term(9) }, EntryKind.Command, 0, 0, default) }));

        Assert.Equal(RoleKind.Halted, standby.Replica.Role);
    }

    [Fact]
    public void Leader_ignores_a_release_and_commits_only_with_a_quorum()
    {
        var group = TestGroup.WithLeader(3);
        group.Isolate(group[1]);
        group.Propose(group[1], "a");

        group[1].Step(Input.Released(group[1].Replica.LastEntry));

        Assert.Empty(group[1].Commands);
    }

    [Fact]
    public void Standby_becomes_the_only_member_with_the_log_that_it_has_copied()
    {
        var (group, standby) = WithStandby();
        Commit(group, "a");
        Copy(group[1], standby);

        group.Change(group[1], Voters(4));
        group.RunUntil(() => group.Leader == standby);
        Commit(group, "b");

        Assert.Equal(["a", "b"], standby.Commands);
        Assert.Empty(standby.EffectsOf(EffectKind.StageSnapshot));
    }

    [Fact]
    public void Source_keeps_entries_for_a_standby_only_while_no_command_is_refused_for_them()
    {
        var options = new RaftOptions { MaxCommandBytes = 200, MaxLogBytes = 8000, SnapshotAfterBytes = 1000, TrailingEntries = 0 };
        var group = TestGroup.WithLeader(3, options);
        var needed = Commit(group, "a").Index;
        group[1].Step(Input.Retained(needed));

        CommitMany(20);
        Assert.True(group[1].Replica.SnapshotId.Index > needed);
        Assert.Equal(needed, group[1].Replica.LogBase.Index);

        CommitMany(100);
        Assert.True(group[1].Replica.LogBase.Index > needed);
        Assert.Empty(group[1].EffectsOf(EffectKind.Refused));

        void CommitMany(int count)
        {
            for (var i = 0; i < count; i++)
            {
                Commit(group, new string('x', 60));
                foreach (var member in group.Members.Where(static member => member.State.Snapshots.InProgressAt is not null))
                    SnapshotRules.FinishSnapshot(member);
            }
        }
    }

    private static (TestGroup Group, TestMember Standby) WithStandby()
    {
        var group = TestGroup.WithLeader(3);
        var standby = group.AddBlank(TestGroup.Named(4));
        standby.Step(Input.CopyOffered(group[1].Identity, group.BootstrapSnapshot));
        Assert.NotNull(standby.ReadDisk().Snapshot);
        return (group, standby);
    }

    private static EntryId Commit(TestGroup group, string command)
    {
        var leader = group.Leader!;
        group.Propose(leader, command);
        group.Settle();
        return leader.Replica.IdAt(leader.Replica.CommitIndex)!.Value;
    }

    private static void Copy(TestMember source, TestMember standby)
    {
        var previous = standby.Replica.IdAt(standby.Replica.CopiedIndex)!.Value;
        standby.Step(Input.Copied(previous, source.Replica.Read(previous.Index.Next, source.Replica.CommitIndex, int.MaxValue)));
    }
}
