using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Keeps the number of the last record that was acknowledged, in the snapshot store: apart from the records, so that a database that
/// has lost its tail is found out (it calls itself sound). A mark is saved at once after a record that follows a pause, and otherwise
/// at most once in <see cref="Interval"/>; it never says more than is durable. Records do not wait for it: it costs the snapshot store
/// one small write and one deletion in that time, while there is something to write.
/// <para>
/// What the lag means: a loss that reaches back further than <see cref="Interval"/> before the end is always told. One that does not,
/// after a crash under load, is not told by the mark. The one thing it can do is to make this member forget an entry that it had
/// acknowledged within that second; for the group to lose it, every other member of the quorum that committed it must be gone too,
/// the leader before it has spoken to this one again, for it remembers what it was told. A disk that breaks its promise, a crash of
/// this process and the loss of a leader must fall into one second.
/// </para>
/// <para>Groups that share a storage keep to that time by its <see cref="SharedHighWaterMarkStore"/>, and save their own marks more seldom.</para>
/// </summary>
internal sealed class HighWaterMarkWriter(string id, StorageId storage, IActorRef journal, ActorTimers timers, IActorRef store, IActorRef? board, TimeSpan patience)
{
    /// <summary>The shortest time between two marks.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // The lag of who does not find the board after a crash: an older version, or this one with another storage-name.
    private static readonly TimeSpan IntervalWithBoard = TimeSpan.FromSeconds(20);

    // What identifies a mark is its number alone.
    private static readonly DateTime NoTime = DateTime.UnixEpoch;

    private long _reached;

    // The last record that recovery found. An earlier incarnation may have tried to save a mark for it.
    private long? _recovered;
    private long _saving = -1;
    private long _onBoard = -1;

    /// <summary>What the mark in the store says; -1 for none.</summary>
    public long Saved { get; private set; } = -1;

    /// <summary>The last record that is known to have been acknowledged, once all is loaded.</summary>
    public long Acknowledged => Math.Max(Saved, _onBoard);

    public static string NotWritten(Exception cause) => $"The high-water mark could not be written: {cause.Message}";

    public static string NotAnswered(TimeSpan patience) => $"The snapshot store has not answered for {patience}, and it keeps the high-water mark.";

    /// <summary>Asks the board, if there is one, and then the store. Both answer the actor.</summary>
    public void Load()
    {
        if (board is null)
            LoadOwn(onBoard: -1);
        else
            board.Tell(new ReadBoard(id), journal);
    }

    /// <summary>The board has answered.</summary>
    public void LoadOwn(long onBoard)
    {
        _onBoard = onBoard;
        store.Tell(new LoadSnapshot(id, SnapshotSelectionCriteria.Latest, long.MaxValue), journal);
        Await();
    }

    /// <summary>The store has answered. Throws what <see cref="RecoveryFailureClassifier"/> judges if there is a mark that is none, or that can't be read.</summary>
    public void Loaded(SelectedSnapshot? found)
    {
        timers.Cancel(Overdue.Instance);
        if (found is null)
            return;
        if (StorageEnvelope.Read(found.Snapshot) is not HighWaterMark mark)
            throw new CorruptJournalException("What stands in place of its high-water mark is none.");
        var (of, number) = mark.Read();
        if (of != storage)
            throw new CorruptJournalException($"Its high-water mark is of disk {of}.");
        Saved = number;
        board?.Tell(new HighWaterMarkSaved(id, Saved), journal);
    }

    /// <summary>Everything up to this record is durable.</summary>
    public void Reach(long number)
    {
        _recovered ??= number;
        _reached = number;
        if (_saving < 0 && !timers.IsTimerActive(Rested.Instance) && _reached > Saved)
            Save();
        else if (_reached > Saved)
            board?.Tell(new NoteMark(id, number), journal);
    }

    /// <summary>Takes the store's answer, or a timer's message; returns false for what is none of these. What is wrong with the store, if anything, comes out.</summary>
    public bool TryTake(object message, out string? failure)
    {
        failure = null;
        switch (message)
        {
            case SaveSnapshotSuccess success when success.Metadata.PersistenceId == id:
                TakeSaved();
                return true;
            case SaveSnapshotFailure failed when failed.Metadata.PersistenceId == id:
                failure = NotWritten(failed.Cause);
                return true;
            case Overdue:
                failure = NotAnswered(patience);
                return true;
            case Rested:
                Reach(_reached);
                return true;
            case DeleteSnapshotsSuccess or DeleteSnapshotsFailure:
                // An old mark that stays does no harm: the highest counts.
                return true;
            default:
                return false;
        }
    }

    /// <summary>The actor stops: a last mark, of whose outcome only the board hears.</summary>
    public void Leave()
    {
        if (_reached > Saved && Saved >= 0)
            store.Tell(Marking(_reached), board ?? ActorRefs.NoSender);
    }

    private void Save()
    {
        _saving = _reached;
        store.Tell(Marking(_saving), journal);
        Await();
    }

    private void Await() => timers.StartSingleTimer(Overdue.Instance, Overdue.Instance, patience);

    private void TakeSaved()
    {
        Saved = _saving;
        _saving = -1;
        timers.Cancel(Overdue.Instance);

        // Marks of earlier numbers, of which there is one as a rule. Numbered from one, since sequence numbers are: behind the first mark
        // there is none, and "up to zero" means all of them to Akka's store in memory.
        // They stay if this save may be a repetition: when the earlier attempt fails late, the store deletes this mark too.
        if (Saved > _recovered)
            store.Tell(new DeleteSnapshots(id, new SnapshotSelectionCriteria(Saved)), journal);
        board?.Tell(new HighWaterMarkSaved(id, Saved), journal);
        timers.StartSingleTimer(Rested.Instance, Rested.Instance, board is null ? Interval : IntervalWithBoard);
    }

    private SaveSnapshot Marking(long number) => new(new SnapshotMetadata(id, number + 1, NoTime), StorageEnvelope.Write(HighWaterMark.Of(storage, number)));

    private sealed record Overdue : ILocalMessage
    {
        public static Overdue Instance { get; } = new();
    }

    private sealed record Rested : ILocalMessage
    {
        public static Rested Instance { get; } = new();
    }
}
