using Akka.Actor;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Storage.Journal;

/// <summary>Tells the journal actor that a storage id of an earlier start has no high-water mark.</summary>
/// <param name="Storage">The storage id.</param>
/// <param name="Last">The number of its last record; zero if it has none.</param>
internal sealed record MarkMissing(StorageId Storage, long Last) : ILocalMessage;

/// <summary>Decides what a missing high-water mark means.</summary>
/// <remarks>
/// With records, it is corruption if the snapshot store lists this member as an owner. Otherwise the wrong store may be configured.
/// Without records, either the storage id was never announced, or all its data is lost. So the id is deleted, and never votes again.
/// </remarks>
internal sealed class MissingMarkCheck(GroupSettings settings, MarkMissing missing) : StorageProcedure(settings)
{
    public static Props Props(GroupSettings settings, MarkMissing missing) =>
        Actor.Props.Create(() => new MissingMarkCheck(settings, missing));

    protected override ILocalMessage ResultOf(string? failure) =>
        failure is not null ? new JournalFailed($"The high-water mark is missing, and the storage has failed: {failure}")
        : missing.Last == 0 ? new StorageIdDeleted()
        : Stored is { Found: null, IsCorrupt: false } ? RecoveryFailureClassifier.MissingHighWaterMark(missing.Storage, missing.Last)
        : RecoveryFailureClassifier.Damaged("Its high-water mark is missing.", JournalIds.Records(Settings, missing.Storage));

    protected override IEnumerable<Action> Steps() => missing.Last == 0
        ? DeleteStorageId()
        : [() => Store.Load(JournalIds.Owners(Settings), MemberNames.IdOf(Settings.NodeName).Value, OnStoreOutcome)];

    /// <summary>In a slot, the deletion may land after a successor has found the mark. The note makes it store the id again.</summary>
    private IEnumerable<Action> DeleteStorageId()
    {
        var id = JournalIds.Identity(Settings);
        if (Settings.Slot is not null)
        {
            yield return ReadHighest(id);
            yield return NoteErasure(missing.Storage, Highest);
        }

        foreach (var step in ReplaceEvents(id, null))
            yield return step;
    }

    /// <summary>The storage is empty now.</summary>
    internal sealed record StorageIdDeleted : ILocalMessage;
}
