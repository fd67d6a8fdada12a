using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Membership;

/// <summary>Finds members that could lead a group without the site lease, because the standby observes only the listed nodes.</summary>
internal static class VotersWithoutLease
{
    /// <inheritdoc cref="ReplicaProgress.Unlisted" />
    public static string[]? In(Raft.Membership.Configuration? configuration, ReplicaContext host)
    {
        if (configuration is null || TermsOf(host) is not { } terms)
            return null;
        var voters = configuration.Members.ToArray().Concat(configuration.Intended.Members)
            .Where(static member => member is { IsVoter: true, IsWitness: false }).Select(static member => MemberNames.AddressOf(member));
        return voters.Where(address => !terms.Lists(address)).Distinct().ToArray() is [_, ..] unlisted ? unlisted : null;
    }

    /// <summary>Returns the reason why a member must not become a voter, or null. The standby may never learn of the change.</summary>
    public static string? RefusalOf(Member member, ReplicaContext host)
    {
        var address = MemberNames.AddressOf(member);
        if (member.IsWitness || TermsOf(host) is not { } terms || address == host.Address
            || host.Site.Record.ServesWithoutLease(host.SiteSettings.Name))
            return null;

        // A listed node is checked too. It may have been wiped and started without sites since the standby observed it.
        var hello = SiteContext.Of(host.Context.System).RecentHelloOf(address);
        var vote = hello?.Site == host.SiteSettings.Name ? hello.Vote : null;
        return vote?.CurrentVersion >= terms.Version && !vote.LocalGroups.Contains(host.Settings.Owner) ? null
            : $"Cannot make {MemberNames.NameOf(member)} a voter: its node, {address}, has not reported that it obeys the site lease. "
                + $"Start it with the akka.smr.site of {host.SiteSettings.Name}, and try again. It must be "
                + "in akka.smr.site.nodes at both sites.";
    }

    private static SiteTerms? TermsOf(ReplicaContext host) =>
        SiteContext.Of(host.Context.System).LeaseFor(host.Settings.Owner)?.Terms is { HasLease: true, Version: > 0 } terms ? terms : null;
}
