using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Ownership;

namespace Akka.Smr.Extensibility;

/// <summary>
/// The stored bootstrap id of a node's shards; see <see cref="BootstrapIdStore"/>. It is a component of the actor that calls
/// <see cref="Start"/>, which must offer it its messages.
/// </summary>
[ExtensionApi]
internal sealed class StoredBootstrapId
{
    private readonly Props _props;
    private IActorRef _store = ActorRefs.Nobody;

    private StoredBootstrapId(Props props) => _props = props;

    /// <summary>True until the first attempt to read the bootstrap id has succeeded or failed.</summary>
    public bool IsAwaited { get; private set; }

    /// <summary>The bootstrap id; null while none is known.</summary>
    public string? Value { get; private set; }

    /// <summary>
    /// Returns null if the shards do not outlive the process, or if their storage is misconfigured, which their own start reports.
    /// </summary>
    public static StoredBootstrapId? For(ExtendedActorSystem system, GroupSettings coordinator)
    {
        try
        {
            return coordinator.AllowVolatileJournal ? null : new StoredBootstrapId(BootstrapIdStore.Props(system, coordinator));
        }
        catch (ConfigurationException)
        {
            return null;
        }
    }

    /// <summary>Starts to read the bootstrap id. An owner that has restarted calls it again.</summary>
    public void Start(IActorContext owner) => (_store, IsAwaited, Value) = (owner.ActorOnSameDispatcher(_props), true, null);

    /// <summary>Stores a bootstrap id, unless the node has one.</summary>
    public void Keep(string bootstrapId)
    {
        if (Value is null)
            _store.Tell(new StoreBootstrapId(Value = bootstrapId));
    }

    /// <summary>Returns true if the message is the result of a read.</summary>
    public bool TryHandle(object message)
    {
        if (message is not BootstrapIdRead read)
            return false;
        (IsAwaited, Value) = (false, read.BootstrapId ?? Value);
        return true;
    }
}
