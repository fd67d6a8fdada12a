using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Persists the number of the last acknowledged journal record in the snapshot store. It is kept apart from the records to detect a
/// database that has lost its tail, which such a database does not report itself. After an idle period the mark is saved immediately, and
/// otherwise at most once per <see cref="Interval"/>. It never exceeds the last durable record. Journal writes do not wait for it. While
/// there are writes, it costs the snapshot store one small write and one deletion per interval.
/// <para>Because the mark lags, it detects every loss that reaches back further than <see cref="Interval"/>, but not a shorter loss after a
/// crash under load. Such a loss can only make this member forget an entry that it acknowledged within that second. For the group to lose
/// the entry, every other member of the quorum that committed it must be lost too, and the leader, which remembers acknowledgements, must
/// be lost before it contacts this member again. So storage that loses durable writes, a crash of this process and the loss of the leader
/// must coincide within one second.</para>
/// <para>Groups that share a storage meet that interval through its <see cref="SharedHighWaterMarkStore"/>, and save their own marks less
/// often.</para>
/// </summary>
internal sealed class HighWaterMarkWriter(
    string id, StorageId storage, IActorRef journal, ActorTimers timers, IActorRef store, IActorRef? sharedMarks, TimeSpan timeout)
{
    /// <summary>The shortest time between two marks.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // The lag seen after a crash by a reader that does not find the shared marks: an older version, or a node with another storage-name.
    private static readonly TimeSpan IntervalWithSharedMarks = TimeSpan.FromSeconds(20);

    // A mark is identified by its number alone.
    private static readonly DateTime NoTime = DateTime.UnixEpoch;

    private long _reached;

    // The last record that recovery found. An earlier incarnation may have tried to save a mark for it.
    private long? _recovered;
    private long _saving = -1;
    private long _sharedMark = -1;

    /// <summary>The record number of the stored mark; -1 for none.</summary>
    public long Saved { get; private set; } = -1;

    /// <summary>The last record that is known to have been acknowledged. Valid once loading has completed.</summary>
    public long Acknowledged => Math.Max(Saved, _sharedMark);

    public bool IsSaving => _saving >= 0;

    public static string NotWritten(Exception cause) => $"The high-water mark could not be written: {cause.Message}";

    public static string NotAnswered(TimeSpan timeout) =>
        $"The snapshot store, which holds the high-water mark, has not answered for {timeout}.";

    /// <summary>Queries the shared mark store, if there is one, and then the snapshot store. Both reply to the owning actor.</summary>
    public void Load()
    {
        if (sharedMarks is null)
            LoadOwn(sharedMark: -1);
        else
            sharedMarks.Tell(new GetSharedMark(id), journal);
    }

    /// <summary>Loads the group's own mark, given the shared mark store's number.</summary>
    public void LoadOwn(long sharedMark)
    {
        _sharedMark = sharedMark;
        store.Tell(new LoadSnapshot(id, SnapshotSelectionCriteria.Latest, long.MaxValue), journal);
        StartTimeout();
    }

    /// <summary>
    /// Handles the loaded mark. If it is invalid or unreadable, throws an exception for <see cref="RecoveryFailureClassifier"/>.
    /// </summary>
    public void Loaded(SelectedSnapshot? found)
    {
        timers.Cancel(Signal.TimedOut);
        if (found is null)
            return;
        if (StorageEnvelope.Read(found.Snapshot) is not HighWaterMark mark)
            throw new CorruptJournalException("The record stored as its high-water mark has another type.");
        var (of, number) = mark.Read();
        if (of != storage)
            throw CorruptJournalException.OfOtherWriter($"Its high-water mark belongs to another storage id, {of}.");
        Saved = number;
        sharedMarks?.Tell(new HighWaterMarkSaved(id, Saved), journal);
    }

    /// <summary>Reports that all records up to this number are durable.</summary>
    public void Advance(long number)
    {
        _recovered ??= number;
        _reached = number;
        if (_saving < 0 && !timers.IsTimerActive(Signal.IntervalElapsed) && _reached > Saved)
            Save();
        else if (_reached > Saved)
            sharedMarks?.Tell(new UpdateSharedMark(id, number), journal);
    }

    /// <summary>Saves the mark of the recovered records even if it is stored. The store must keep that one if the save fails.</summary>
    public void SaveAgain()
    {
        if (!IsSaving)
            Save();
    }

    /// <summary>
    /// Handles a reply of the store or a timer message, and returns false for any other message. A store failure is returned in
    /// <paramref name="failure"/>.
    /// </summary>
    public bool TryHandle(object message, out string? failure)
    {
        failure = null;
        switch (message)
        {
            case SaveSnapshotSuccess success when success.Metadata.PersistenceId == id:
                OnSaved();
                return true;
            case SaveSnapshotFailure failed when failed.Metadata.PersistenceId == id:
                failure = NotWritten(failed.Cause);
                return true;
            case Signal.TimedOut:
                failure = NotAnswered(timeout);
                return true;
            case Signal.IntervalElapsed:
                Advance(_reached);
                return true;
            case DeleteSnapshotsSuccess or DeleteSnapshotsFailure:
                // An old mark that remains is harmless, because the highest one counts.
                return true;
            default:
                return false;
        }
    }

    /// <summary>Saves a last mark when the actor stops. Only the shared mark store receives the outcome.</summary>
    public void SaveOnStop()
    {
        if (_reached > Saved && Saved >= 0)
            store.Tell(SaveRequest(_reached), sharedMarks ?? ActorRefs.NoSender);
    }

    private void Save()
    {
        _saving = _reached;
        store.Tell(SaveRequest(_saving), journal);
        StartTimeout();
    }

    private void StartTimeout() => timers.StartSingleTimer(Signal.TimedOut, timeout);

    private void OnSaved()
    {
        Saved = _saving;
        _saving = -1;
        timers.Cancel(Signal.TimedOut);

        // Delete the earlier marks; usually there is one. Sequence numbers start at one, so the first mark has no predecessor, and
        // Akka.NET's in-memory store treats "up to zero" as all. Keep the earlier marks if this save may be a retry: when the earlier
        // attempt fails late, the store deletes this mark too.
        if (Saved > _recovered)
            store.Tell(new DeleteSnapshots(id, new SnapshotSelectionCriteria(Saved)), journal);
        sharedMarks?.Tell(new HighWaterMarkSaved(id, Saved), journal);
        timers.StartSingleTimer(Signal.IntervalElapsed, sharedMarks is null ? Interval : IntervalWithSharedMarks);
    }

    private SaveSnapshot SaveRequest(long number) =>
        new(new SnapshotMetadata(id, number + 1, NoTime), StorageEnvelope.Write(HighWaterMark.Of(storage, number)));

    private enum Signal
    {
        TimedOut,
        IntervalElapsed,
    }
}
