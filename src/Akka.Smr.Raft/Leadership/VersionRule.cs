using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// An entry of a newer version enters the log only when every member reads it: one that does not could neither follow nor start again
/// from its own disk. Members say what they read in every answer to a heartbeat.
/// </summary>
internal static class VersionRule
{
    /// <summary>
    /// What all members read, or null if that is not known. Who is silent is taken at the word of the log: what it holds was read by all
    /// who were members then, so that one that is down does not take back for all what has begun with it.
    /// </summary>
    public static int? Common(RaftState state, Followers followers)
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
        var version = EntryCodec.VersionOf(kind);
        return version == 1 || Common(state, followers) >= version || (version == EntryCodec.WorldVersion && IsReadByAllThatAreUp(version, state, followers));
    }

    /// <summary>
    /// Timers and answers from outside have no older form to fall back to, and a member that is down must not hold them up. Only a state machine
    /// that runs on all members asks for them; were one that is down of an older version still, it would refuse them and wait for its update.
    /// </summary>
    private static bool IsReadByAllThatAreUp(int version, RaftState state, Followers followers)
    {
        foreach (var follower in followers.All)
        {
            var isDown = follower.SupportedVersion == 0 && follower.ContactAt + state.Options.ElectionTimeoutMin <= state.Now.Monotonic;
            if (!follower.IsSelf && !isDown && follower.SupportedVersion < version)
                return false;
        }

        return true;
    }

    /// <summary>Limits of sessions make a configuration one of the third version. Where some are in force, all read it already.</summary>
    public static bool Allows(MembershipIntent intent, RaftState state, Followers followers) =>
        intent.Sessions is null || state.Configurations.Latest is { Sessions: not null } || Common(state, followers) >= EntryCodec.SessionLimitsVersion;
}
