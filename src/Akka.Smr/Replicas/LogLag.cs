using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas;

/// <summary>
/// Judges lag by the age of the first missing entry. A number of entries would not do: under load a healthy member lags by thousands, and
/// a few slow commands can take minutes to replay.
/// </summary>
internal static class LogLag
{
    /// <summary>Returns true if the entry after an index is older than a limit, or is no longer in the log.</summary>
    public static bool Exceeds(IReplicaIncarnation incarnation, LogIndex reached, TimeSpan limit)
    {
        var core = incarnation.Core;
        return reached < core.LogBase.Index
            || (core.Read(reached.Next, reached.Next, 1).Span is [var next]
                && core.ClusterTimeAt(incarnation.Host.Now).Ticks - next.ClusterTimeTicks > limit.Ticks);
    }

    /// <summary>See <see cref="GroupStatus.IsReplaying"/>.</summary>
    public static bool IsReplaying(IReplicaIncarnation incarnation) => !incarnation.IsWitness && !incarnation.IsCopy
        && (incarnation.Core.IsInstallingSnapshot
            || Exceeds(incarnation, incarnation.Core.AppliedIndex, incarnation.Host.Settings.Raft.ElectionTimeoutMax));

    /// <summary>Adds the lag of the state machine to a status, and on the leader its view of the other members.</summary>
    public static GroupStatus WithLag(this GroupStatus status, IReplicaIncarnation incarnation)
    {
        var (core, limit) = (incarnation.Core, incarnation.Host.Settings.Raft.ElectionTimeoutMax);
        Member[] others = core is { Role: RoleKind.Leader, Configuration: { } configuration }
            ? [.. configuration.Members.ToArray().Where(member => member.Identity != core.Self)]
            : [];
        return status with
        {
            IsReplaying = IsReplaying(incarnation),
            UnreachableMembers = NamesOf(member => !core.IsLive(member.Identity)),
            LaggingMembers = NamesOf(member => !member.IsWitness && Exceeds(incarnation, core.MatchOf(member.Identity), limit)),
        };

        string[] NamesOf(Func<Member, bool> condition) => [.. others.Where(condition).Select(MemberNames.NameOf)];
    }
}
