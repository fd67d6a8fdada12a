using Akka.Actor;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Ownership;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Makes a new persistence id usable in an embedded journal that has lost unknown events, and so distrusts every id. The snapshot store
/// shows whether the id is new: a member with records is a registered owner, and a storage id with records has a high-water mark.
/// </summary>
/// <param name="settings">The group's settings.</param>
/// <param name="storage">The storage id whose records are meant; null for the storage id's own event.</param>
internal sealed class UnusedStreamReset(GroupSettings settings, StorageId? storage) : StorageProcedure(settings)
{
    private bool _isUnused;

    public static Props Props(GroupSettings settings, StorageId? storage) =>
        Actor.Props.Create(() => new UnusedStreamReset(settings, storage));

    protected override ILocalMessage ResultOf(string? failure) =>
        failure is null ? new Done(_isUnused) : new JournalFailed($"The journal could not be read: {failure}");

    protected override void OnReceive(object message)
    {
        if (message is not (StorageOwnersFound or StorageOwnersUnknown))
        {
            base.OnReceive(message);
            return;
        }

        _isUnused = message is StorageOwnersFound { Names.Count: 0 };
        Next();
    }

    protected override IEnumerable<Action> Steps()
    {
        var id = storage is { } known ? JournalIds.Records(Settings, known) : JournalIds.Identity(Settings);
        foreach (var step in ReadLast(id))
            yield return step;
        if (Events.Count > 0)
            yield break;
        if (storage is { } marked)
        {
            yield return LoadHighest(JournalIds.Mark(Settings, marked));
            _isUnused = Stored is { Found: null, IsCorrupt: false };
        }
        else
        {
            yield return Request(Context.ActorOnSameDispatcher(StorageOwnerRegistry.Props(Settings)), FindStorageOwners.Instance);
        }

        foreach (var step in _isUnused ? ReplaceEvents(id, null) : [])
            yield return step;
    }

    /// <summary>The result. An id that has been used is left as it is.</summary>
    internal sealed record Done(bool WasUnused) : ILocalMessage;
}
