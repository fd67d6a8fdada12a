namespace Akka.Smr.Protocol.Sites;

/// <summary>Decides whether a node's stored state forbids running a followed group without regard to the other site.</summary>
internal static class SiteBinding
{
    /// <summary>Returns a sentence with the reason; null for a primary that no promotion can replace without the confirmation.</summary>
    public static string? ReasonOf(SiteState state) => state.Record.RoleOf(state.Site) switch
    {
        SiteRole.Primary when state.Agreement.Current is not { HasLease: true } || state.Record.ServesWithoutLease(state.Site) => null,
        SiteRole.Primary => $"This node has stored that its site, {state.Site}, serves under a lease on which the standby relies.",
        var role => $"This node has stored that its site, {state.Site}, has the role {role}.",
    };

    /// <summary>Returns the part of a state that this decision needs. It changes rarely.</summary>
    public static SiteState PartOf(SiteState state) => new(state.Record)
    {
        Site = state.Site,
        Inventory = state.Inventory is { Held: var held } ? new SiteInventory { Held = held } : null,
        Lease = state.Lease,
    };
}
