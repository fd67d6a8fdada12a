using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Repair;

/// <summary>
/// Writes the one event after which a corrupt replica starts with an empty log: a record that discards the log, or a new storage id. The
/// corrupt records and snapshots stay.
/// </summary>
/// <param name="settings">The group's settings.</param>
/// <param name="found">The state of the storage.</param>
/// <param name="replacement">What a new storage id replaces; null to keep the storage id.</param>
internal sealed class RepairWriter(GroupSettings settings, Salvage found, StorageReplacement? replacement) : StorageProcedure(settings)
{
    public static Props Props(GroupSettings settings, Salvage found, StorageReplacement? replacement) =>
        Actor.Props.Create(() => new RepairWriter(settings, found, replacement));

    protected override ILocalMessage ResultOf(string? failure) => failure is null ? new Written() : new RepairStepFailed(failure);

    protected override IEnumerable<Action> Steps() => replacement is null ? DiscardLog(found.Last!) : ReplaceIdentity();

    private IEnumerable<Action> DiscardLog(StoredRecord last)
    {
        var id = JournalIds.Records(Settings, last.Self.Storage);
        yield return ReadHighest(id);
        if (Corruption is not null || Highest != found.LastSequenceNr)
            throw new IOException("the journal has changed since it was read");
        var record = StorageRecord.Discarding(last.Record.Number, last.HardState, last.Promises!.Value);
        var stored = last with { Incarnation = last.Incarnation + 1, NeededFrom = record.Number, Record = record };
        yield return Append(id, Highest + 1, JournalRecord.ToStore(stored with { Promises = record.Promises }));
    }

    private IEnumerable<Action> ReplaceIdentity()
    {
        var self = StorageIdActor.CreateIdentity(Context.System, Settings);
        return ReplaceEvents(JournalIds.Identity(Settings), StorageIdActor.EventOf(Settings, self, replacement));
    }

    /// <summary>The event is stored.</summary>
    internal sealed record Written : ILocalMessage;
}
