using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>
/// Keeps a node's <see cref="SiteInventory"/> up to date. At the primary, it asks the nodes of both sites what they have, but only while
/// the inventory is unconfirmed or keeps a replica from bootstrapping.
/// </summary>
internal sealed class InventoryKeeper(NodeContext node, SitePeers peers, TimeSpan startedAt)
{
    /// <summary>The id of its requests, which no request for a cut has.</summary>
    public const long RequestId = -1;

    private readonly SortedDictionary<string, (SiteReport Report, TimeSpan At)> _reports = new(StringComparer.Ordinal);

    /// <summary>The groups and regions that have existed, and of which this node's replicas have found no data at this site.</summary>
    public IReadOnlyList<string> Lost => [.. Overdue.Where(owner => node.View.Inventory?.Lists(owner) == true)];

    /// <summary>The reason why replicas on this node do not bootstrap, with the remedy; null if none waits.</summary>
    public string? Problem => Lost is [_, ..] lost ? SiteInventory.DescribeLoss(SitePicture.List(lost), Settings, node.View.Record)
        : Overdue is [_, ..] waiting ? SiteInventory.DescribeWait(SitePicture.List(waiting), Settings)
        : null;

    private SiteSettings Settings => node.Settings;

    private NodeFacts Facts => node.Facts;

    private TimeSpan Now => Facts.Now;

    // A replica normally finds its group, or gets the other site's answer, well within this time.
    private string[] Overdue =>
        InventoryRules.Sorted(Facts.Local.Waiting.Values.Where(one => Now - one.Since >= Settings.Timeout).Select(static one => one.Owner));

    /// <summary>Asks the other nodes what they have, if this node needs to know.</summary>
    public void AskIfNeeded(SiteState state)
    {
        if (!MustAsk(state))
            return;
        foreach (var address in peers.Listed)
            node.Emit(new SiteEffect.Send(address, new SiteRequest(RequestId, SiteStep.Update, state.Record)));
    }

    public void OnReport(SiteReport report)
    {
        if (peers.Listed.Contains(report.Address))
            _reports[report.Address] = (report, Now);
    }

    /// <summary>Returns a state whose inventory includes what the replicas and the other nodes have reported.</summary>
    public SiteState Refresh(SiteState state)
    {
        var (role, inventory) = (state.Record.RoleOf(Settings.Name), state.Inventory ?? new SiteInventory());
        var released = Settings.LocalGroups.Where(owner => MayBecomeLocal(owner, state)).SelectMany(SiteInventory.EntriesOf);
        inventory = inventory with { Held = InventoryRules.Sorted(inventory.Held.Concat(Facts.Local.Joined).Except(released)) };
        if (Facts.Local.Hosted.Count > 0)
        {
            var hosted = Facts.Local.Hosted.Values.UnionBy(inventory.Hosted ?? [], static one => one.Region);
            inventory = inventory with { Hosted = [.. hosted.OrderBy(static one => one.Region, StringComparer.Ordinal)] };
        }

        if (role == SiteRole.Primary)
        {
            var held = peers.OfOwnSite.SelectMany(static hello => hello.Held ?? []);
            inventory = inventory with { AtSite = InventoryRules.Sorted(inventory.AtSite.Concat(held)) };
        }

        foreach (var old in _reports.Where(one => Now - one.Value.At >= Settings.Timeout).Select(static one => one.Key).ToList())
            _reports.Remove(old);

        // The operator who makes this site the primary decides that its data is what counts.
        if (role is SiteRole.Promoting or SiteRole.TakingOver)
            inventory = new SiteInventory { Held = inventory.Held, Hosted = inventory.Hosted };
        if (MustAsk(state))
        {
            inventory = new InventoryRules(Settings, [.. _reports.Values.Select(static one => one.Report)], IsDown)
                .Apply(inventory, Facts.Local.Waiting.Values.Select(static one => one.Owner));
        }
        else
        {
            _reports.Clear();
        }

        // A state of version 1.1.0 stays without an inventory until a replica has started, because an empty one would deny its data.
        return state.Inventory is null && inventory with { AtSite = [], Hosted = null } == new SiteInventory()
            ? state
            : state with { Inventory = inventory };
    }

    /// <summary>Returns true if the other site cannot continue a group without the confirmation, or runs it for itself too.</summary>
    private bool MayBecomeLocal(string owner, SiteState state)
    {
        if (node.View.Role == SiteRole.Starting)
            return false;
        var terms = state.Agreement.Current is { HasLease: true } agreed ? agreed : SiteTerms.Of(Settings);
        var up = Array.FindAll(terms.NodesOf(Settings.OtherName), address => peers.IsUp(address, Now));
        return SiteBinding.ReasonOf(state) is null || (terms.IsMajority(Settings.OtherName, up)
            && up.All(address => peers.LastHelloOf(address)!.Vote?.LocalGroups.Contains(owner) == true));
    }

    private bool MustAsk(SiteState state) => state.Record.RoleOf(Settings.Name) == SiteRole.Primary
        && (state.Inventory is { IsUnconfirmed: true } || Facts.Local.Waiting.Count > 0);

    private bool IsDown(string address) =>
        Now - startedAt >= Settings.Timeout && !peers.IsUp(address, Now) && !_reports.ContainsKey(address);
}
