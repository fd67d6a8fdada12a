using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Hosting.Sites;

/// <summary>The role of this node's site, as it applies to one group or region.</summary>
/// <param name="Name">The site's name.</param>
/// <param name="Other">The other site's name.</param>
/// <param name="Kind">The role.</param>
internal sealed record SiteSummary(string Name, string Other, [property: JsonIgnore] SiteRole Kind)
{
    /// <summary>The role, in snake case.</summary>
    public string Role => NameOf(Kind);

    /// <summary>Explains what the role means for requests, with the remedy; null at the primary.</summary>
    public string? Detail => Remedies.InCommands(Contest) ?? Kind switch
    {
        SiteRole.Primary => null,
        SiteRole.Standby => $"Site {Name} is the standby of {Other}. It serves only local reads and event streams.",
        SiteRole.Promoting => $"The promotion of site {Name} is not complete. If it was interrupted, repeat smr site promote.",
        SiteRole.TakingOver or SiteRole.HandingOver =>
            $"The switch-over to site {(Kind == SiteRole.TakingOver ? Name : Other)} is not complete, so neither site takes commands. "
            + "If it was interrupted, repeat smr site switch-over there.",
        SiteRole.Halted => $"Site {Name} is halted, because {Other} was promoted. To make it the standby, run smr site rejoin there.",
        _ when IsWaiting =>
            $"Site {Name} has restarted, and waits for a majority of {Other}, which may have been promoted meanwhile. If {Other} is "
            + $"lost, or is stopped and was not promoted, run smr site promote at {Name} with --other-site-is-stopped.",
        _ => $"This node does not know the role of site {Name} yet.",
    };

    /// <summary>True if the site's replicas are not members, so that the groups' configurations do not list them.</summary>
    [JsonIgnore]
    public bool HasNoMembers => Kind is SiteRole.Standby or SiteRole.Promoting or SiteRole.TakingOver or SiteRole.Halted;

    /// <summary>True if the site runs no replicas until an operator or the other site acts.</summary>
    [JsonIgnore]
    public bool IsOutOfService => Kind == SiteRole.Halted || IsWaiting;

    private string? Contest { get; init; }

    private bool IsWaiting { get; init; }

    /// <summary>Returns null if there are no sites, or if each site runs the group, region or shard for itself.</summary>
    public static SiteSummary? Of(ActorSystem system, string name)
    {
        var smr = Smr.Get(system);
        return smr.Site.Settings.LocalGroups.Contains(smr.Names.RegionOf(name) ?? name) ? null : Of(system);
    }

    /// <summary>Returns null if there are no sites.</summary>
    public static SiteSummary? Of(ActorSystem system) => Smr.Get(system).Site is { Settings.IsEnabled: true } site
        ? new SiteSummary(site.Settings.Name, site.Settings.OtherName, site.Role)
        {
            Contest = SiteContext.Of(system).View.Contest,
            IsWaiting = SiteContext.Of(system).View.Wait is not null,
        }
        : null;

    public static string NameOf(SiteRole role) => JsonNamingPolicy.SnakeCaseLower.ConvertName(role.ToString());
}
