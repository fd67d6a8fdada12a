namespace Akka.Smr.Sites.Core;

/// <summary>Creates the exceptions that end an operator's call.</summary>
internal static class SiteErrors
{
    public static SmrRejectedException Refused(string why) => new(SmrRejection.InvalidChange, why);

    public static SmrRejectedException Unavailable(string why) => new(SmrRejection.Unavailable, why);

    public static SmrRejectedException Superseded() => Unavailable(
        "Another promotion or switch-over has taken over. Wait for it, and check the status of the sites. If it fails too, call again.");

    public static SmrRejectedException RoleUnknown() =>
        Unavailable("This node does not know the role of its site yet. Call again in a moment, or see its log.");

    public static string MissingRegion(string region) =>
        $"This node has not started the region {region}. Make the call through a node that has started all regions.";

    /// <summary>Describes the consequence of a switch-over that has stopped after its first step, with the remedy.</summary>
    public static string Interrupted(SiteSettings site) =>
        $"Neither site takes commands now. Call SiteClient.SwitchOver again: at {site.Name} to go on, or at {site.OtherName} to go "
        + "back. Both need a majority of each site. If one site is lost, call SiteClient.Promote at the other.";
}
