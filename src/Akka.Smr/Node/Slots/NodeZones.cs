using Akka.Actor;
using Akka.Cluster;
using Akka.Smr.Node.Rollouts;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Node.Slots;

/// <summary>
/// The part of a <see cref="SlotKeeper"/> that learns the zones of the other nodes, and applies the <see cref="ZoneRules"/>. It asks each
/// process until that has named a zone. A node without a zone of its own asks none.
/// </summary>
internal sealed class NodeZones(IActorContext context, GroupSettings settings, SlotNodes nodes)
{
    private const int MaxDoublings = 7;

    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(1);

    private readonly RestoreTarget _part = RestoreTarget.Of(settings);
    private Dictionary<UniqueAddress, string> _zones = [];
    private List<UniqueAddress> _asked = [];

    // The nodes that have answered that they cannot hold a slot, such as proxies.
    private HashSet<string> _bystanders = [];

    // Null while a survey is in progress.
    private TimeSpan? _askAt = TimeSpan.Zero;
    private int _doublings;

    private TimeSpan Now => context.System.Scheduler.MonotonicClock;

    private ZoneRules Rules => new(_zones.ToDictionary(static node => node.Key.Address.ToString(), static node => node.Value));

    /// <summary>Asks the nodes whose zones are unknown: at once if one of them is new, and otherwise at growing intervals.</summary>
    public void Refresh()
    {
        if (settings.Zone.Length == 0 || _askAt is null)
            return;
        var members = nodes.MembersWithRole().Select(static node => node.UniqueAddress).ToHashSet();
        _zones = _zones.Where(node => members.Contains(node.Key)).ToDictionary();
        _zones[nodes.Self] = settings.Zone;
        List<UniqueAddress> unknown = [.. nodes.Candidates().Select(static node => node.UniqueAddress).Except(_zones.Keys)];
        if (unknown.Except(_asked).Any())
            _doublings = 0;
        else if (unknown.Count == 0 || Now < _askAt)
            return;
        _asked = unknown;
        _askAt = null;
        InventorySurvey.Start(context, unknown.ConvertAll(static node => node.Address), SurveyTimeout);
    }

    public void OnReplies(InventoriesKnown known)
    {
        _bystanders = [];
        foreach (var node in _asked.Where(node => node.Address != nodes.Self.Address))
        {
            var isSilent = known.Replies.TryGetValue(node.Address, out var reply) && reply is null;
            var report = reply?.Find(_part);
            if (report?.Zone is { } zone)
                _zones[node] = zone;
            else if (!isSilent && report is not { Follows: true })
                _bystanders.Add(node.Address.ToString());
        }

        _askAt = Now + Backoff.Doubled(SpareRules.MinInterval, _doublings);
        _doublings = Math.Min(_doublings + 1, MaxDoublings);
    }

    /// <summary>Returns the number of spares that are to claim before this node; zero on a holder.</summary>
    public int CountEarlierSpares(IReadOnlyList<SlotView> slots) =>
        Math.Max(0, Rules.Order(Spares(slots), nodes.StayingHolders(slots)).IndexOf(nodes.SelfAddress));

    /// <summary>Returns the spare to which this node is to leave its slot for a better spread; null for none.</summary>
    public string? FindSuccessor(IReadOnlyList<SlotView> slots) => Rules.FindSuccessor(nodes.SelfAddress, slots, Spares(slots));

    private List<string> Spares(IReadOnlyList<SlotView> slots) => [.. nodes.Spares(slots).Except(_bystanders)];
}
