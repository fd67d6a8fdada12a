using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas.Recovery;

/// <summary>Builds the <see cref="SurvivorReport"/> of a replica.</summary>
internal static class SurvivorReports
{
    /// <summary>Describes the log of a Raft core.</summary>
    public static SurvivorReport Of(RaftReplica core, ReplicaContext host)
    {
        var last = core.LastEntry;
        return new SurvivorReport(host.MemberEntryOf(core.Self) with { Kind = core.Kind }, SurvivorStage.Running)
        {
            Group = core.Group,
            Last = last,
            LastUtcTicks = core.Read(last.Index, last.Index, 1).Span is [var entry] ? entry.UtcTicks : 0,
            CommitIndex = core.CommitIndex.Value,
            LastCommitted = core.LastCommitted,
            Lineage = core.Lineage,
            Configuration = core.Configuration,
            IsLeader = core.Role == RoleKind.Leader,
            VoteFloor = core.VoteFloor,
            CanRepair = core is { Kind: MemberKind.Full, IsRepairing: false, IsInstallingSnapshot: false, IsDiverged: false },
            MayBeClone = host.MayBeClone,
            LoggedLevel = core.VersionSeen,
        };
    }

    /// <summary>Describes a log as it is stored.</summary>
    public static SurvivorReport Of(StartupResult stored, ReplicaContext host)
    {
        var (self, state) = (host.MemberEntryOf(stored.Self), stored.State);
        var last = state.Entries.Count > 0 ? state.Entries[^1] : null;
        return new SurvivorReport(self with { Kind = stored.Kind ?? self.Kind }, SurvivorStage.Fenced)
        {
            Group = stored.Group,
            RecoveryFence = stored.RecoveryFence,
            VoteFloor = state.Promises is { IsRepairing: true } promises ? promises.Floor : default,
            Last = last?.Id ?? state.Snapshot?.Id ?? default,
            LastUtcTicks = last?.UtcTicks ?? 0,
            LoggedLevel = state.Entries.Max(static entry => (int?)EntryCodec.LevelNeededFor(entry)) ?? 0,
            CommitIndex = state.Snapshot?.Id.Index.Value ?? 0,
            Configuration = state.Entries.LastOrDefault(static entry => entry.Kind == EntryKind.Configuration) is { } configured
                ? ConfigurationCodec.TryDecode(configured.Payload.Span)
                : state.Snapshot?.Configuration,
        };
    }
}
