using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>Commit quorums that are smaller than a majority.</summary>
public sealed class CommitQuorumRules
{
    [Theory]
    [InlineData(1, 2, 1, 1)]
    [InlineData(3, 3, 2, 2)]
    [InlineData(4, 2, 2, 3)]
    [InlineData(4, 3, 3, 3)]
    [InlineData(5, 2, 2, 4)]
    [InlineData(7, 3, 3, 5)]
    public void Election_quorum_is_a_majority_that_meets_every_commit_quorum(int voters, int chosen, int commit, int elect) =>
        Assert.Equal((commit, elect), (QuorumSizes.ToCommit(voters, chosen), QuorumSizes.ToElect(voters, chosen)));

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    [InlineData(4)]
    public void Size_outside_two_to_a_majority_is_refused(int size) =>
        Assert.Equal(RefusalReason.Invalid, Change(TestGroup.WithLeader(5), size));

    [Fact]
    public void Change_is_refused_if_the_live_voters_could_not_elect_afterwards()
    {
        var group = TestGroup.WithLeader(5);
        group[4].Crash();
        group[5].Crash();

        Assert.Equal(RefusalReason.NoLiveMajority, Change(group, 2));
    }

    [Fact]
    public void Only_configurations_with_a_commit_quorum_have_the_new_entry_version()
    {
        var group = TestGroup.WithLeader(5);
        Assert.Equal(RefusalReason.None, Change(group, 2));
        Assert.Equal(RefusalReason.None, Change(group, 0));

        var written = group[2].AppliedEntries.Where(static entry => entry.Kind == EntryKind.Configuration).Select(static entry =>
        {
            var bytes = new byte[entry.Size];
            EntryCodec.Write(entry, bytes);
            var read = ConfigurationCodec.TryDecode(EntryCodec.TryRead(bytes, out _)!.Payload.Span)!;
            return ((int)bytes[0], read.CommitQuorum, read.IncomingCommitQuorum);
        });

        Assert.Equal([(7, 0, 2), (7, 2, 2), (7, 2, 0), (1, 0, 0)], written);
    }

    [Theory]
    [InlineData(0, RefusalReason.TimedOut)]
    [InlineData(5, RefusalReason.NoLiveMajority)]
    internal void Transfer_without_an_election_quorum_leaves_the_leader_in_office(int secondsDown, RefusalReason reason)
    {
        var group = TestGroup.WithLeader(5);
        Change(group, 2);
        group[4].Crash();
        group[5].Crash();
        group.Run(TimeSpan.FromSeconds(secondsDown));

        group.Transfer(group[1], 2);
        group.Run(2 * group.Options.LeadershipTransferTimeout);

        Assert.Equal(reason, group[1].EffectsOf(EffectKind.TransferDone).Single().Reason);
        Assert.Same(group[1], group.Leader);
    }

    [Theory]
    [InlineData(0, 2, true)]
    [InlineData(2, 0, true)]
    [InlineData(0, 3, false)]
    public void Quorum_of_either_half_may_have_committed_outside_the_joint_configuration(int before, int after, bool expected)
    {
        var current = TestGroup.Voters(5).WithCommitQuorum(before);
        var joint = MembershipChange.FirstConfiguration(current, current.Intended with { CommitQuorum = after });

        Assert.False(joint.CanCommit(static member => member.Id.Value <= 2));
        Assert.Equal(expected, joint.MayHaveCommitted(static member => member.Id.Value <= 2));
    }

    private static RefusalReason Change(TestGroup group, int size)
    {
        group.ClearRecorded();
        group[1].Step(Input.ChangeRequested(1000, group[1].Replica.Configuration!.Intended with { CommitQuorum = size }));
        group.Run(2 * group.Options.ElectionTimeoutMin);
        return group[1].EffectsOf(EffectKind.ChangeDone).Single().Reason;
    }
}
