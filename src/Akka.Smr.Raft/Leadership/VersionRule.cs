using System.Buffers.Binary;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Admits this release's feature level to the log only when every member announces it. A member that cannot read that entry could neither
/// follow nor restart from its own storage. Members announce their level, which is an entry version, in every heartbeat response.
/// </summary>
internal static class VersionRule
{
    // The host admits no member that cannot read the level of the previous release.
    private const int Previous = EntryCodec.Version - 1;

    /// <summary>Returns a member's announcement. That of a silent member is zero, because it may be in the middle of a rollback.</summary>
    public static int AnnouncedBy(Progress member, RaftState state, TimeSpan at) =>
        member.IsSelf ? state.AnnouncedVersion
        : member.AnnouncedAt + state.Options.ElectionTimeoutMin > at ? member.SupportedVersion
        : 0;

    /// <summary>Only the entry that raises the level waits for the members. The host proposes no feature before its level.</summary>
    public static bool Allows(in Proposal proposal, RaftState state, Followers followers)
    {
        if (proposal.Kind != EntryKind.FeatureLevel)
            return true;
        if (!BinaryPrimitives.TryReadInt32LittleEndian(proposal.Payload.Span, out var level) || level < Previous)
            return false;
        if (level == Previous)
            return true;
        foreach (var member in followers.All)
        {
            if (AnnouncedBy(member, state, state.Now.Monotonic) < level)
                return false;
        }

        return true;
    }
}
