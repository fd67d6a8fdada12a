using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Ownership;

namespace Akka.Smr.Extensibility;

/// <summary>
/// The stored origin of a node's shards; see <see cref="RegionOriginStore"/>. It is a component of the actor that calls
/// <see cref="Start"/>, which must offer it its messages.
/// </summary>
[ExtensionApi]
internal sealed class RegionOrigin
{
    private readonly Props _props;
    private IActorRef _store = ActorRefs.Nobody;

    private RegionOrigin(Props props) => _props = props;

    /// <summary>True until the first attempt to read the origin has succeeded or failed.</summary>
    public bool IsAwaited { get; private set; }

    /// <summary>The origin; null while none is known.</summary>
    public string? Value { get; private set; }

    /// <summary>
    /// Returns null if the shards do not outlive the process, or if their storage is misconfigured, which their own start reports.
    /// </summary>
    public static RegionOrigin? For(ExtendedActorSystem system, GroupSettings coordinator)
    {
        try
        {
            return coordinator.AllowVolatileJournal ? null : new RegionOrigin(RegionOriginStore.Props(system, coordinator));
        }
        catch (ConfigurationException)
        {
            return null;
        }
    }

    /// <summary>Starts to read the origin. An owner that has restarted calls it again.</summary>
    public void Start(IActorContext owner) => (_store, IsAwaited, Value) = (owner.ActorOnSameDispatcher(_props), true, null);

    /// <summary>Stores an origin, unless the node has one.</summary>
    public void Keep(string origin)
    {
        if (Value is null)
            _store.Tell(new StoreOrigin(Value = origin));
    }

    /// <summary>Returns true if the message is the result of a read.</summary>
    public bool TryHandle(object message)
    {
        if (message is not OriginRead read)
            return false;
        (IsAwaited, Value) = (false, read.Origin ?? Value);
        return true;
    }
}
