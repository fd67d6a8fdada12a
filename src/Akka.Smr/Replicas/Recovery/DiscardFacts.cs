using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Tables;
using Members = Akka.Smr.Raft.Membership.Configuration;

namespace Akka.Smr.Replicas.Recovery;

/// <summary>Gathers the arguments of <see cref="DiscardRule"/> for a replica.</summary>
internal static class DiscardFacts
{
    /// <summary>Describes the log of a Raft core that runs, or has run.</summary>
    /// <param name="host">The replica.</param>
    /// <param name="own">Its report. The commit index includes the tables, if they are loaded.</param>
    /// <param name="running">Its incarnation. Without it, the replica must stop and read its storage before it can drop the log.</param>
    public static LocalLog LogOf(ReplicaContext host, SurvivorReport own, IReplicaIncarnation? running)
    {
        var log = new LocalLog(own.Group, own.Last)
        {
            Committed = LogIndex.Max(own.LastCommitted.Id.Index, new LogIndex(own.CommitIndex)),
            Terms = own.Lineage,
            HasOtherHistory = host.Health.Fault == ReplicaFault.TwoHistories,
            HasUnreadTables = running is null or { HasUnreadTables: true },
        };
        return running is { Core: var core } ? log.UpToLastCommand(core.LogBase, NewestFirst(core)) : log;
    }

    /// <summary>Describes a stored log with its tables, which must not be open. It counts as unreadable if they are.</summary>
    public static LocalLog LogOf(ReplicaContext host, StartupResult stored)
    {
        var log = LocalLog.Of(stored.Group, stored.State);
        return TableFiles.CheckpointOf(host.Context.System, host.Settings, stored.Group, stored.Self.Storage) is { } tables
            ? log.WithTablesAt(tables).UpToLastCommand(stored.State.Snapshot?.Id ?? default, stored.State.Entries.Reverse())
            : log with { Last = null };
    }

    /// <summary>Returns the consent that the replica's site has stored for a log.</summary>
    /// <param name="host">The replica.</param>
    /// <param name="group">The group that has written the log.</param>
    /// <param name="own">The replica's report; null if its log cannot be read.</param>
    public static Consent ConsentFor(ReplicaContext host, GroupId group, SurvivorReport? own)
    {
        var site = host.Site;
        var consent = Consent.Of(SiteContext.Of(host.Context.System), site, group);
        var isOfPromotedCut = site.PromotedFrom?.Find(host.Settings.Name)?.Group == group;
        var isCopy = own is null ? isOfPromotedCut : IsCopy(host, own.Self.Identity, own.Configuration);
        return consent with
        {
            MayHaveServedSinceRejoin = consent.MayHaveServedSinceRejoin && !isCopy,
            IsLeftByPromotion = site is { Role: SiteRole.Primary, Record.Change: SiteChange.Promotion } && isCopy,
            AcceptsPresumption = site.Role == SiteRole.Standby || host.Settings.Region.Length > 0 || isOfPromotedCut,
        };
    }

    /// <summary>Returns true if a log was copied from the other site, because its configuration has no member at this one.</summary>
    public static bool IsCopy(ReplicaContext host, Identity self, Members? configuration) =>
        configuration is not null && !configuration.Members.ToArray().Any(
            member => member.Identity == self || host.SiteSettings.Nodes.Any(node => node.Address == MemberNames.AddressOf(member)));

    private static IEnumerable<Entry> NewestFirst(RaftReplica core)
    {
        for (var index = core.LastEntry.Index.Value; index > core.LogBase.Index.Value; index--)
            yield return core.Read(new LogIndex(index), new LogIndex(index), 1).Span[0];
    }
}
