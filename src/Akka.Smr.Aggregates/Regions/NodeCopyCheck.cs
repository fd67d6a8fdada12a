using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Extensibility;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Keeps a second node of the same name out of a region. A heartbeat changes the node's address in the plan, and a plan leads the node to
/// all shards. So a node that finds its name at another address in a plan uses neither, until that address has been silent for an election
/// timeout.
/// </summary>
internal sealed class NodeCopyCheck(ExtendedActorSystem system, IActorRef region, ActorTimers timers, RegionGroups groups)
{
    // A replica that is just starting or moving away may not answer, so several are asked.
    private const int AskedReplicas = 3;

    private readonly RegionSettings _settings = groups.Settings;
    private readonly string _address = system.Provider.DefaultAddress.ToString();
    private readonly NodeCopyProbe _probe = new(system, region, timers, groups.Settings.Name, groups.Settings.Group);

    /// <summary>True while the node must not send heartbeats.</summary>
    public bool IsBlocking => _probe.IsBlocking;

    /// <summary>
    /// The reason why this node routes no request yet; null if there is none. A plan that has the node at another address may be a copy,
    /// and lead to the shards of its source.
    /// </summary>
    public string? Obstacle => _probe.Other is null ? null
        : $"The node at {_address} sends no requests until the plan of the region \"{_settings.Name}\" has its new address instead of "
            + $"{_probe.Other}. Check that group 0 has a majority of its members.";

    /// <summary>The reason why this node stays out of the region until it is restarted; null if it is no copy.</summary>
    public string? Refusal => _probe.Refusal;

    /// <summary>Returns true if the node may use a plan. Otherwise the check is in progress, or has failed.</summary>
    public bool Admits(RegionPlan plan)
    {
        if (IsBlocking)
            return false;
        if (plan.Find(_settings.NodeName)?.Address == _address)
            _probe.Forget();
        if (groups.FormerAddressIn(plan) is not { } other || other.Equals(_probe.Other))
            return true;
        if (_settings.Group.FencedNodes.Contains(other.ToString()))
            return true;
        string[] asked =
        [
            .. plan.Groups.Where(group => group.Members.Contains(_settings.NodeName)).Take(AskedReplicas)
                .Select(group => RegionGroups.NameOf(_settings.Name, group.Number)),
        ];
        if (asked.Length == 0)
            return true;
        _probe.Start(other, asked);
        return false;
    }

    /// <summary>Returns true if the message belongs to the check.</summary>
    public bool TryHandle(object message, IActorRef sender) => _probe.TryHandle(message, sender);
}
