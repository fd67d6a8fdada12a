using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>
/// Rebuilds a corrupt role from the hellos of other nodes. What a majority of a site has stored, another of its nodes has too. So the node
/// stays silent until it has heard all other nodes of its site and a majority of the other site, and until no change of the primary runs.
/// It then continues like a node that has lost its disk, except that its replicas keep their data.
/// </summary>
internal sealed class RoleRepair(SiteSettings settings, string ownAddress)
{
    private readonly HashSet<string> _heard = new(StringComparer.Ordinal) { ownAddress };
    private SiteRecord? _record;

    /// <summary>The state with which the node may start; null while there is an <see cref="Obstacle"/>.</summary>
    public SiteState? State => Obstacle is null
        ? new SiteState(_record!) { Site = settings.Name, Inventory = new SiteInventory { IsUnconfirmed = true } }
        : null;

    /// <summary>The reason why the role cannot be rebuilt now, with the remedy; null if it can.</summary>
    public string? Obstacle =>
        settings.Nodes.Count < 2 || settings.Nodes.All(node => node.Address != ownAddress)
            ? "Only a listed node of a site with further nodes can repair it. If another node or a backup has this node's data, wipe its "
                + "storage."
        : Unheard(settings.Nodes).Any() || 2 * Unheard(settings.OtherNodes).Count() >= settings.OtherNodes.Count
            ? $"Its repair waits for {SitePicture.List(Unheard(settings.Nodes.Concat(settings.OtherNodes)))}. Start them."
        : _record is { IsComplete: true } ? null
        : "Its repair waits until the change of the primary is complete.";

    public void OnHello(string sender, SiteHello hello)
    {
        if (settings.Nodes.Concat(settings.OtherNodes).All(node => node.Address != sender))
            return;
        _heard.Add(sender);
        _record = _record?.Merge(hello.Record) ?? hello.Record;
    }

    private IEnumerable<string> Unheard(IEnumerable<MemberAddress> nodes) =>
        nodes.Where(node => !_heard.Contains(node.Address)).Select(static node => node.Name);
}
