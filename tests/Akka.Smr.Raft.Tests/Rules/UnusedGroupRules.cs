using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>A group that has never had a request quiesces without waiting for its idle time.</summary>
public sealed class UnusedGroupRules
{
    private static readonly RaftOptions Patient = new() { SleepAfter = TimeSpan.FromSeconds(30) };
    private static readonly TimeSpan TwoRounds = 2 * Patient.HeartbeatInterval;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Group_without_requests_quiesces_after_its_first_round(int voters)
    {
        var group = TestGroup.WithLeader(voters, Patient);

        group.Run(TwoRounds);

        Assert.All(group.Members, member => Assert.True(member.Replica.IsAsleep));
    }

    [Fact]
    public void Entry_of_the_leader_is_no_request_but_wakes_a_quiesced_group()
    {
        var group = TestGroup.WithLeader(3, Patient);
        var entry = Input.Proposed(new[] { new Proposal(1, EntryKind.DecisionsOn, default) });
        group[1].Step(entry);
        group.Run(TwoRounds);
        Assert.All(group.Members, member => Assert.Equal((true, 2), (member.Replica.IsAsleep, member.Replica.CommitIndex.Value)));

        group[1].Step(entry);
        group.Run(TwoRounds);

        Assert.All(group.Members, member => Assert.Equal(3, member.Replica.CommitIndex.Value));
    }

    [Fact]
    public void Late_vote_request_is_no_request()
    {
        var group = TestGroup.WithLeader(3, Patient);
        group.Inject(group[3], group[1], group[1].Replica.Term.Value + 1, new PreVote(group[3].Replica.LastEntry));

        group.Run(TwoRounds);

        Assert.All(group.Members, member => Assert.True(member.Replica.IsAsleep));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void After_a_read_the_group_waits_for_its_idle_time(int reader)
    {
        var group = TestGroup.WithLeader(3, Patient);
        group.Read(group[reader]);

        group.Run(Patient.SleepAfter - TwoRounds);

        Assert.DoesNotContain(group.Members, member => member.Replica.IsAsleep);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Next_leader_waits_for_the_idle_time_only_if_the_log_has_a_command(bool hasCommand)
    {
        var group = TestGroup.WithLeader(3, Patient);
        if (hasCommand)
            group.Propose(group[1], "a");
        group.Transfer(group[1], 2);

        group.Run(Patient.ElectionTimeoutMax);

        Assert.Same(group[2], group.Leader);
        Assert.Equal(!hasCommand, group[2].Replica.IsAsleep);
    }

    [Fact]
    public void Group_waits_for_a_voter_that_starts_late_and_then_quiesces_at_once()
    {
        var group = TestGroup.Of(3, Patient);
        group[3].Crash();
        group.Elect(1);
        group.Run(Patient.SleepAfter / 2);
        Assert.False(group[1].Replica.IsAsleep);

        group[3].Restart();
        group.Run(Patient.ElectionTimeoutMin);

        Assert.All(group.Members, member => Assert.Equal((true, 1), (member.Replica.IsAsleep, member.Replica.CommitIndex.Value)));
    }
}
