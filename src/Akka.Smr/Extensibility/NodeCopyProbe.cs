using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Extensibility;

/// <summary>
/// Asks a region's replicas at another address whether a node with this node's name still runs there. It is a component of an actor, which
/// must offer it its messages.
/// </summary>
[ExtensionApi]
internal sealed class NodeCopyProbe(ExtendedActorSystem system, IActorRef owner, ActorTimers timers, string region, GroupSettings settings)
{
    private IReadOnlyList<string> _groups = [];
    private int _unanswered;
    private BootstrapHello? _original;

    /// <summary>The address that was asked last; null for none.</summary>
    public Address? Other { get; private set; }

    /// <summary>True until that address has been silent for an election timeout, and forever if the other node has answered.</summary>
    public bool IsBlocking => Other is not null && (Refusal is not null || _unanswered <= AddressProbes.Count);

    /// <summary>The error about the other node, with the remedy; null unless it has answered.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Starts to ask the replicas of some groups at an address.</summary>
    public void Start(Address other, IReadOnlyList<string> groups)
    {
        (Other, _groups, _unanswered) = (other, groups, 0);
        Probe();
    }

    /// <summary>Ignores all later answers. It must not be called while <see cref="IsBlocking"/> is true.</summary>
    public void Forget() => Other = null;

    /// <summary>Returns true if the message belongs to the probe.</summary>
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
        if (Refusal is not null || !sender.Path.Address.Equals(Other) || hello.MemberAt is not null
            || MemberNames.NameOf(hello.Self) != settings.NodeName)
            return;
        Refusal = $"The node at {system.Provider.DefaultAddress} stays out of the region \"{region}\", because {settings.NodeName} "
            + $"already runs at {Other}. Stop this node. If it is to replace the other one, stop that first. To clone a region, restore a "
            + "backup.";
        _original = hello;
        system.Log.Error("{0}", Refusal);
        Probe();
    }

    private void Probe()
    {
        // The original shows the report in the status of that group.
        if (_original is { } original)
        {
            Send(new GetIdentity(original.GroupName) { Copy = original.Self, MemberAt = Other!.ToString() });
            timers.StartSingleTimer(Signal.ProbeDue, settings.Raft.ElectionTimeoutMax);
        }
        else if (++_unanswered <= AddressProbes.Count)
        {
            foreach (var group in _groups)
                Send(new GetIdentity(group) { IsAddressCheck = true });
            timers.StartSingleTimer(Signal.ProbeDue, AddressProbes.Interval(settings));
        }
    }

    private void Send(GetIdentity request) =>
        system.Provider.ResolveActorRef(GroupPaths.ReplicaAt(Other!, request.GroupName)).Tell(request, owner);

    private enum Signal
    {
        ProbeDue,
    }
}
