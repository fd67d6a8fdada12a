using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>Optionally, followers that the quorum does not need get their entries in fewer appends (§10.2.2).</summary>
public sealed class SpareFollowerRules
{
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);
    private static readonly RaftOptions Delaying = new() { SpareFollowerDelay = Delay };

    [Theory]
    [InlineData(2, 0)]
    [InlineData(3, 1)]
    [InlineData(4, 1)]
    [InlineData(5, 2)]
    [InlineData(7, 3)]
    public void Commands_commit_at_once_and_spare_followers_get_them_together_after_the_delay(int voters, int spares)
    {
        var group = TestGroup.WithLeader(voters, Delaying);

        Write(group, "a", "b", "c");
        Assert.Equal(["a", "b", "c"], group[1].Commands);
        var delayed = group.Members.Where(member => !member.Commands.Any()).ToList();
        Assert.Equal(spares, delayed.Count);

        group.Run(Delay);
        Assert.All(group.Members, member => Assert.Equal(["a", "b", "c"], member.Commands));
        Assert.All(delayed, member => Assert.Single(group[1].SentTo<AppendEntries>(member)));
    }

    [Fact]
    public void First_command_after_a_pause_is_sent_to_all_followers_at_once()
    {
        var group = TestGroup.WithLeader(3, Delaying);
        group.Run(Delay);

        Write(group, "a");

        Assert.All(group.Members, member => Assert.Equal(["a"], member.Commands));
    }

    [Fact]
    public void Full_append_is_not_delayed()
    {
        var group = TestGroup.WithLeader(3, Delaying with { MaxAppendEntries = 2 });

        Write(group, "a", "b", "c");

        Assert.Equal(["a", "b"], group[3].Commands);
    }

    [Fact]
    public void Spare_follower_takes_over_within_the_delay_when_the_needed_one_dies()
    {
        var group = TestGroup.WithLeader(3, Delaying);
        group[2].Crash();
        Write(group, "a");
        Assert.Empty(group[1].Commands);

        group.Run(Delay);
        Write(group, "b", "c");

        Assert.Equal(["a", "b", "c"], group[1].Commands);
    }

    [Fact]
    public void Spare_follower_takes_over_at_once_when_the_connection_to_the_needed_one_is_lost()
    {
        var group = TestGroup.WithLeader(3, Delaying);
        group[2].Crash();
        Write(group, "a");

        group[1].Step(Input.PeerHint(group[2].Identity.Member, PeerHintKind.Lost));
        group.Settle();

        Assert.Equal(["a"], group[1].Commands);
    }

    [Fact]
    public void Spare_follower_replaces_a_needed_one_that_is_slower_but_within_the_delay()
    {
        var group = TestGroup.WithLeader(3, Delaying);
        group[2].WritesAtOnce = false;
        Write(group, "a");
        group.Advance(5 * Millisecond);
        group[2].FinishAllWrites();
        group.Settle();

        Write(group, "b");

        Assert.Equal(["a", "b"], group[1].Commands);
    }

    [Fact]
    public void Followers_of_similar_speed_keep_their_roles()
    {
        var group = TestGroup.WithLeader(3, Delaying);
        group.Run(Delay);
        group.Propose(group[1], "a");
        group.Advance(2 * Millisecond);
        group.Deliver(envelope => envelope.Body is AppendEntries);
        group.Deliver(envelope => envelope.From == group[3].Identity);
        group.Settle();

        // The spare follower becomes the faster one, but not twice as fast.
        group.Run(Delay);
        group.Propose(group[1], "b");
        group.Advance(2 * Millisecond);
        group.Deliver(envelope => envelope.Body is AppendEntries);
        group.Deliver(envelope => envelope.From == group[3].Identity);
        group.Advance(2 * Millisecond);
        group.Settle();
        Write(group, "c");

        Assert.Equal(["a", "b", "c"], group[2].Commands);
        Assert.Equal(["a", "b"], group[3].Commands);
    }

    [Fact]
    public void Follower_whose_clients_read_gets_the_delayed_entries_at_once_and_is_then_the_needed_one()
    {
        var group = TestGroup.WithLeader(3, Delaying);
        Write(group, "a");

        group.Read(group[3]);
        group.Settle();
        Assert.Single(group[3].EffectsOf(EffectKind.ReadReady));
        Assert.Equal(["a"], group[3].Commands);

        Write(group, "b");
        Assert.Equal(["a", "b"], group[3].Commands);
        Assert.Equal(["a"], group[2].Commands);
    }

    [Fact]
    public void Commands_do_not_wait_for_a_slower_follower_whose_clients_read()
    {
        var group = TestGroup.WithLeader(3, Delaying);
        group.Read(group[3]);
        group.Settle();
        group[3].WritesAtOnce = false;
        Write(group, "a");
        group.Advance(5 * Millisecond);
        group[3].FinishAllWrites();
        group.Settle();

        Write(group, "b");

        Assert.Equal(["a", "b"], group[1].Commands);
    }

    [Fact]
    public void No_follower_is_delayed_while_all_have_clients_that_read()
    {
        var group = TestGroup.WithLeader(3, Delaying);
        group.Read(group[2]);
        group.Read(group[3]);
        group.Settle();

        group.Propose(group[1], "a");

        Assert.Equal(2, group.InFlight.Count(envelope => envelope.Body is AppendEntries));
    }

    [Fact]
    public void Leadership_transfer_to_a_spare_follower_does_not_wait_for_the_delay()
    {
        var group = TestGroup.WithLeader(3, Delaying);
        Write(group, "a");

        group.Transfer(group[1], 3);
        group.Settle();

        Assert.Same(group[3], group.Leader);
    }

    [Fact]
    public void Membership_change_does_not_wait_for_the_delay()
    {
        var group = TestGroup.WithLeader(3, Delaying);

        group.Change(group[1], Voter(1), Voter(3));
        group.Settle();

        Assert.Equal(ChangeOutcome.Succeeded, Assert.Single(group[1].EffectsOf(EffectKind.ChangeDone)).Outcome);
    }

    [Fact]
    public void No_follower_is_delayed_in_a_joint_configuration()
    {
        var group = TestGroup.WithLeader(5, Delaying);

        group.Change(group[1], Voter(1), Voter(2), Voter(3));

        Assert.True(group[1].Replica.Configuration!.IsJoint);
        Assert.Equal(4, group.InFlight.Count(envelope => envelope.Body is AppendEntries));
    }

    [Theory]
    [InlineData(MemberRole.Voter, MemberKind.Witness)]
    [InlineData(MemberRole.Learner, MemberKind.Full)]
    internal void Witness_or_learner_does_not_make_a_data_voter_spare(MemberRole role, MemberKind kind)
    {
        var group = new TestGroup(Configuration.Create([Voter(1), new Member(TestGroup.Named(2), role, kind), Voter(3)]), Delaying);
        group.StartAll();
        group.Elect(1);

        // A witness has received entries only if a data member was down.
        group.Isolate(group[3]);
        group.Propose(group[1], "a");
        group.Run(kind == MemberKind.Witness ? 2 * group.Options.ElectionTimeoutMin : Delay);
        group.Heal();
        group.Run(3 * group.Options.HeartbeatInterval);
        Write(group, "b", "c");

        Assert.Equal(["a", "b", "c"], group[3].Commands);
        Assert.Equal(kind == MemberKind.Witness ? [] : ["a", "b", "c"], group[2].Commands);
    }

    [Fact]
    public void Group_quiesces_only_after_the_spare_follower_has_all_entries()
    {
        var group = TestGroup.WithLeader(3, Delaying with { SleepAfter = Millisecond });
        Write(group, "a", "b");

        group.RunUntil(() => group.Members.All(member => member.Replica.CurrentRole!.IsQuiesced));

        Assert.All(group.Members, member => Assert.Equal(["a", "b"], member.Commands));
    }

    private static Member Voter(long id) => new(TestGroup.Named(id), MemberRole.Voter);

    private static void Write(TestGroup group, params string[] commands)
    {
        foreach (var command in commands)
        {
            group.Propose(group[1], command);
            group.Settle();
        }
    }
}
