using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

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
    private Address? _other;
    private IReadOnlyList<string> _groups = [];
    private int _unanswered;
    private BootstrapHello? _original;

    /// <summary>True while the node must not send heartbeats.</summary>
    public bool IsBlocking => _other is not null && (Refusal is not null || _unanswered <= AddressProbes.Count);

    /// <summary>
    /// The reason why this node routes no request yet; null if there is none. A plan that has the node at another address may be a copy,
    /// and lead to the shards of its source.
    /// </summary>
    public string? Obstacle => _other is null ? null
        : $"The node at {_address} sends no requests until the plan of the region \"{_settings.Name}\" has its new address instead of "
            + $"{_other}. Check that group 0 has a majority of its members.";

    /// <summary>The reason why this node stays out of the region until it is restarted; null if it is no copy.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Returns true if the node may use a plan. Otherwise the check is in progress, or has failed.</summary>
    public bool Admits(RegionPlan plan)
    {
        if (IsBlocking)
            return false;
        if (plan.Find(_settings.NodeName)?.Address == _address)
            _other = null;
        if (groups.FormerAddressIn(plan) is not { } other || other.Equals(_other))
            return true;
        _groups =
        [
            .. plan.Groups.Where(group => group.Members.Contains(_settings.NodeName)).Take(AskedReplicas)
                .Select(group => RegionGroups.NameOf(_settings.Name, group.Number)),
        ];
        if (_groups.Count == 0)
            return true;
        (_other, _unanswered) = (other, 0);
        Probe();
        return false;
    }

    /// <summary>Returns true if the message belongs to the check.</summary>
    public bool TryHandle(object message, IActorRef sender)
    {
        if (message is Signal.ProbeDue)
            Probe();
        else if (message is BootstrapHello hello)
            OnHello(hello, sender);
        return message is Signal.ProbeDue or BootstrapHello;
    }

    private void OnHello(BootstrapHello hello, IActorRef sender)
    {
        if (Refusal is not null || !sender.Path.Address.Equals(_other) || hello.MemberAt is not null
            || MemberNames.NameOf(hello.Self) != _settings.NodeName)
            return;
        Refusal = $"The node at {_address} stays out of the region \"{_settings.Name}\", because {_settings.NodeName} already runs at "
            + $"{_other}. Stop this node. If it is to replace the other one, stop that first. To clone a region, restore a backup.";
        _original = hello;
        system.Log.Error("{0}", Refusal);
        Probe();
    }

    private void Probe()
    {
        // The original shows the report in the status of that group.
        if (_original is { } original)
        {
            Send(new GetIdentity(original.GroupName) { Copy = original.Self, MemberAt = _other!.ToString() });
            timers.StartSingleTimer(Signal.ProbeDue, _settings.Group.Raft.ElectionTimeoutMax);
        }
        else if (++_unanswered <= AddressProbes.Count)
        {
            foreach (var group in _groups)
                Send(new GetIdentity(group) { IsAddressCheck = true });
            timers.StartSingleTimer(Signal.ProbeDue, AddressProbes.Interval(_settings.Group));
        }
    }

    private void Send(GetIdentity request) =>
        system.Provider.ResolveActorRef(GroupPaths.ReplicaAt(_other!, request.GroupName)).Tell(request, region);

    private enum Signal
    {
        ProbeDue,
    }
}
