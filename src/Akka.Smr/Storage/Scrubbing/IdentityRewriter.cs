using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>Stores a running replica's storage id again, deletes the earlier records, and stops. The next check shows the result.</summary>
internal sealed class IdentityRewriter : UntypedPersistentActor
{
    private readonly byte[] _record;

    public IdentityRewriter(GroupSettings settings, Identity self)
    {
        _record = StorageEnvelope.Write(StorageIdentity.Of(settings.Name, self, settings.Owner));
        (JournalPluginId, SnapshotPluginId) = (settings.JournalPluginId, settings.SnapshotPluginId);
        PersistenceId = JournalIds.Identity(settings);
    }

    public override string PersistenceId { get; }

    public override Recovery Recovery => Recovery.None;

    public static Props Props(GroupSettings settings, Identity self) => Actor.Props.Create(() => new IdentityRewriter(settings, self));

    protected override void OnRecover(object message) => Persist(_record, _ =>
    {
        if (LastSequenceNr > 1)
            DeleteMessages(LastSequenceNr - 1);
        else
            Context.Stop(Self);
    });

    protected override void OnCommand(object message) => Context.Stop(Self);

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) => Context.Stop(Self);
}
