using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Storage.Slots.Writing;

namespace Akka.Smr.Storage.Slots;

/// <summary>Gives a member's replicas their storage: the slot's writer, or else the plugins with a check after every reply.</summary>
internal sealed class SlotAccess : ISlotAccess
{
    private readonly ExtendedActorSystem _system;
    private readonly SlotStorage _storage;
    private readonly NewestClaims _claims;
    private volatile WriterPlugin? _writer;

    public SlotAccess(ExtendedActorSystem system, SlotStorage storage, IActorRef fence, NewestClaims claims)
    {
        _system = system;
        _storage = storage;
        _claims = claims;
        Fence = fence;
        Journal = Switched(Plugins.JournalFor(storage.Records.JournalPluginId));
        SnapshotStore = Switched(Plugins.SnapshotStoreFor(storage.Records.SnapshotPluginId));
    }

    public IActorRef Fence { get; }

    public ulong Claims => _claims.Fingerprint;

    public IActorRef Journal { get; }

    public IActorRef SnapshotStore { get; }

    public long Losses { get; init; }

    public bool HasWriter => _writer is not null;

    private Persistence.PersistenceExtension Plugins => Persistence.Persistence.Instance.Apply(_system);

    /// <summary>Sends all further requests to a <see cref="SlotWriter"/>.</summary>
    public void UseWriter(IActorRef writer) => _writer = new WriterPlugin(_system, _storage.Records, writer);

    private Switch Switched(IActorRef plugin) => new(this, new FencedPlugin(plugin, Fence, _system.Provider));

    private sealed class Switch(SlotAccess access, FencedPlugin fenced) : MinimalActorRef
    {
        public override ActorPath Path => fenced.Path;

        public override IActorRefProvider Provider => fenced.Provider;

        protected override void TellInternal(object message, IActorRef sender) =>
            (access._writer ?? (IActorRef)fenced).Tell(message, sender);
    }
}
