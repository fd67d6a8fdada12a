using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Model.Settings;

/// <summary>Validates a commit quorum, in the settings and in a request to change it.</summary>
internal static class CommitQuorumValidator
{
    /// <summary>Returns the reason why the voters cannot have this commit quorum, or null.</summary>
    public static string? ErrorOf(int size, int voters, bool hasWitness, bool isInRegion) =>
        size == 0 ? null
        : isInRegion ? "a region places and drains its replicas by majorities: use it only for other groups"
        : hasWitness ? "a witness stores no commands, so it needs majorities: use 0, or replace the witness with a full member"
        : QuorumSizes.IsValid(voters, size) ? null
        : $"it must be at least {QuorumSizes.MinCommitQuorum} and at most a majority, which is {QuorumSizes.Majority(voters)} of {voters} "
            + "voters, or 0 for a majority";
}
