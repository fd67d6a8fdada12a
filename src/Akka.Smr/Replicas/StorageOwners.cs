using Akka.Actor;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Ownership;

namespace Akka.Smr.Replicas;

/// <summary>One incarnation's access to the <see cref="StorageOwnerRegistry"/>.</summary>
internal sealed class StorageOwners(ReplicaContext host, long incarnationNumber)
{
    private readonly IActorRef _registry =
        host.Context.ActorOnSameDispatcher(StorageOwnerRegistry.Props(host.Settings), $"residents-{incarnationNumber}");

    private bool _isRegistered;

    /// <summary>Sends <see cref="FindStorageOwners"/>.</summary>
    public void Find() => _registry.Tell(FindStorageOwners.Instance, host.Me);

    /// <summary>Returns true if the sender is the registry.</summary>
    public bool IsFrom(IActorRef sender) => sender.Equals(_registry);

    /// <summary>
    /// Registers this member as an owner once it has records, so that a replica without records does not bootstrap a group here.
    /// </summary>
    public void RegisterOnce(StorageId storage)
    {
        if (_isRegistered)
            return;
        _isRegistered = true;
        _registry.Tell(RegisterStorageOwner.Instance, host.Me);
        if (StorageIdCopy.IsKept(host.Context.System, host.Settings))
            StorageIdCopy.Save(host.Context.System, host.Settings, storage);
    }
}
