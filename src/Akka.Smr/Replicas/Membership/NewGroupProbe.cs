using Akka.Actor;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Finds out for a node with <c>bootstrap = join</c> whether a group is new. The expected members confirm that in their hellos. The members
/// of the node's other groups are asked too, because in a cluster that has grown, the only survivors may be missing from the list.
/// </summary>
internal sealed class NewGroupProbe(ReplicaContext host)
{
    private readonly HashSet<string> _confirmed = new(StringComparer.Ordinal);

    /// <summary>Returns true if all nodes that could have the group have confirmed that they do not.</summary>
    public bool IsConfirmed(BootstrapProtocol bootstrap) => MayAsk(bootstrap) && !Unconfirmed(bootstrap).Any();

    /// <summary>Returns the addresses of the unlisted nodes whose confirmation is missing.</summary>
    public IEnumerable<string> Unconfirmed(BootstrapProtocol bootstrap) => host.LocalReplicas.Voters
        .Except([host.Address, .. _confirmed, .. bootstrap.Expected.Select(static member => member.Address)]);

    /// <summary>Asks the unlisted nodes, once all expected members have confirmed.</summary>
    public void Ask(BootstrapProtocol bootstrap)
    {
        foreach (var address in MayAsk(bootstrap) ? Unconfirmed(bootstrap) : [])
        {
            host.Context.ActorSelection(AddressCache.SystemAt(Address.Parse(address)) / GroupPaths.Guardian)
                .Tell(new GetInventory(0), host.Me);
        }
    }

    public void OnInventory(NodeInventory inventory)
    {
        var state = inventory.StateOf(RestoreTarget.Of(host.Settings));
        if (state is PartState.Empty or PartState.Absent || (state == PartState.Proxy && !inventory.IsStarting))
            _confirmed.Add(host.Sender.Path.Address.ToString());
    }

    // A replica that has not read its storage yet may know further members.
    private bool MayAsk(BootstrapProtocol bootstrap) => bootstrap.AreAllEmpty && host.LocalReplicas.HaveReadStorage;
}
