using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Admits an entry of a newer version to the log only when every member can read it. A member that cannot read it could neither follow nor
/// restart from its own storage. Members report their supported version in every heartbeat response.
/// </summary>
internal static class VersionRule
{
    /// <summary>
    /// Returns the newest version that all members can read, or null if that is unknown. For a member that has not responded, the log is
    /// used as evidence: its entries were readable by all members at the time. A member that is down therefore does not disable a version
    /// that the group already uses.
    /// </summary>
    public static int? CommonVersion(RaftState state, Followers followers)
    {
        var common = (int)EntryCodec.Version;
        var isSilent = false;
        foreach (var follower in followers.All)
        {
            if (follower.IsSelf)
                continue;
            if (follower.SupportedVersion > 0)
                common = Math.Min(common, follower.SupportedVersion);
            else
                isSilent = true;
        }

        if (!isSilent || state.VersionSeen >= common)
            return common;
        return state.VersionSeen > 1 ? state.VersionSeen : null;
    }

    public static bool Allows(EntryKind kind, RaftState state, Followers followers)
    {
        // Members wait for receipts once the log has one, so a newly added member of an older version must not hold them up.
        if (kind == EntryKind.Receipt && state.VersionSeen >= EntryCodec.DecisionVersion)
            return true;
        var version = EntryCodec.VersionOf(kind);

        // Decisions follow a DecisionsOn entry, which an older member cannot pass. Such a member must not stop the others.
        return version == 1 || kind == EntryKind.Decision || kind == EntryKind.DecisionPart || CommonVersion(state, followers) >= version
            || ((version == EntryCodec.WorldVersion || kind == EntryKind.DecisionsOn)
                && IsSupportedByLiveMembers(version, state, followers));
    }

    /// <summary>
    /// True if every member that is up can read the version. Timers and effect results have no older format to fall back to, and a member
    /// that is down must not block them. Only a state machine that runs on all members requests them. If a member that is down still runs
    /// an older version, it refuses these entries and waits for its upgrade.
    /// </summary>
    private static bool IsSupportedByLiveMembers(int version, RaftState state, Followers followers)
    {
        foreach (var follower in followers.All)
        {
            var isDown = follower.SupportedVersion == 0 && follower.ContactAt + state.Options.ElectionTimeoutMin <= state.Now.Monotonic;
            if (!follower.IsSelf && !isDown && follower.SupportedVersion < version)
                return false;
        }

        return true;
    }

    /// <summary>
    /// A configuration with session limits needs entry version 3. If limits are already active, all members can read that version.
    /// </summary>
    public static bool Allows(MembershipIntent intent, RaftState state, Followers followers) =>
        intent.Sessions is null || state.Configurations.Latest is { Sessions: not null }
            || CommonVersion(state, followers) >= EntryCodec.SessionLimitsVersion;

    /// <summary>The first configuration with a commit quorum needs entry version 7.</summary>
    public static bool AllowsCommitQuorum(MembershipIntent intent, RaftState state, Followers followers) =>
        intent.CommitQuorum == 0 || state.Configurations.Latest is { HasCommitQuorum: true }
            || CommonVersion(state, followers) >= EntryCodec.StrictVersion;
}
