using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;
using Members = Akka.Smr.Raft.Membership.Configuration;

namespace Akka.Smr.Replicas.Recovery;

/// <summary>Gathers the arguments of <see cref="DiscardRule"/> for a replica.</summary>
internal static class DiscardFacts
{
    /// <summary>Describes the log of a Raft core that runs, or has run.</summary>
    public static LocalLog LogOf(ReplicaContext host, SurvivorReport own) => new(own.Group, own.Last)
    {
        Committed = LogIndex.Max(own.LastCommitted.Id.Index, new LogIndex(own.CommitIndex)),
        Terms = own.Lineage,
        HasOtherHistory = host.Health.Fault == ReplicaFault.TwoHistories,
    };

    /// <summary>Returns the consent that the replica's site has stored for a log.</summary>
    /// <param name="host">The replica.</param>
    /// <param name="group">The group that has written the log.</param>
    /// <param name="own">The replica's report; null if its log cannot be read.</param>
    public static Consent ConsentFor(ReplicaContext host, GroupId group, SurvivorReport? own)
    {
        var site = host.Site;
        var isPromoted = site is { Role: SiteRole.Primary, Record.Change: SiteChange.Promotion };
        var isOfPromotedCut = site.PromotedFrom?.Find(host.Settings.Name)?.Group == group;
        return Consent.Of(site, host.SiteSettings.Name, group) with
        {
            IsLeftByPromotion = isPromoted && (own is null ? isOfPromotedCut : IsCopy(host, own.Self.Identity, own.Configuration)),
            AcceptsPresumption = site.Role == SiteRole.Standby || host.Settings.Region.Length > 0 || isOfPromotedCut,
        };
    }

    /// <summary>Returns true if a log was copied from the other site, because its configuration has no member at this one.</summary>
    public static bool IsCopy(ReplicaContext host, Identity self, Members? configuration) =>
        configuration is not null && !configuration.Members.ToArray().Any(
            member => member.Identity == self || host.SiteSettings.Nodes.Any(node => node.Address == MemberNames.AddressOf(member)));
}
