using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Scrubbing;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Persists the high-water marks of all groups that share a storage in one snapshot store entry, as often as a single
/// <see cref="HighWaterMarkWriter"/> would save its own. So the store gets one write per second, however many groups are busy. The groups
/// save their own marks less often, and a shared mark is removed once the group's own mark has caught up.
/// </summary>
/// <remarks>Given a <see cref="PreviousMarksReader"/>, it also keeps the previous list, which replaces a corrupt last one.</remarks>
internal sealed class SharedHighWaterMarkStore(string id, IActorRef store, TimeSpan timeout, Props? previousReader) : TimerActor
{
    // Each mark with the journal that reported it, while that journal runs.
    private readonly Dictionary<string, (long Number, IActorRef? Journal)> _marks = new(StringComparer.Ordinal);
    private readonly List<(string Id, IActorRef Journal)> _readers = [];
    private bool _isLoaded;
    private int _dueSaves;
    private IActorRef? _search;

    // The sequence number of the last list that was read or saved.
    private long _intactNr;

    // The sequence number of the last attempted save. A failed save may still land, so no number is reused.
    private long _sequenceNr;

    private IEnumerable<KeyValuePair<string, (long Number, IActorRef? Journal)>> InOrder =>
        _marks.OrderBy(static mark => mark.Key, StringComparer.Ordinal);

    public static Props Props(string id, IActorRef store, TimeSpan timeout, Props? previousReader = null) =>
        Actor.Props.Create(() => new SharedHighWaterMarkStore(id, store, timeout, previousReader));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case UpdateSharedMark note:
                _marks[note.Id] = (note.Number, Sender);
                _dueSaves = Math.Max(_dueSaves, 1);
                SaveIfDue();
                break;
            case RewriteRecord:
                Rewrite();
                break;
            case HighWaterMarkSaved own:
                Forget(own.Id, own.Number);
                break;
            case SaveSnapshotSuccess { Metadata: var last } when last.PersistenceId != id:
                // The last mark of a journal that has stopped.
                Forget(last.PersistenceId, last.SequenceNr - 1);
                break;
            case GetSharedMark request:
                Read(request.Id);
                break;
            case LoadSnapshotResult result when !_isLoaded && _search is null:
                Loaded(result.Snapshot);
                break;
            case LoadSnapshotFailed failed when !_isLoaded && _search is null:
                OnUnreadable(failed.Cause);
                break;
            case PreviousMarksReader.Found previous:
                OnPreviousFound(previous);
                break;
            case JournalFailed failed:
                _search = null;
                AnswerReaders(failed);
                break;
            case SaveSnapshotSuccess saved when saved.Metadata.SequenceNr == _sequenceNr:
                if ((previousReader is null ? _sequenceNr : _intactNr) is > 1 and var kept)
                    store.Tell(new DeleteSnapshots(id, new SnapshotSelectionCriteria(kept - 1)), Self);
                _intactNr = _sequenceNr;
                WaitFor(Signal.IntervalElapsed, HighWaterMarkWriter.Interval);
                break;
            case SaveSnapshotFailure failed when failed.Metadata.PersistenceId == id && failed.Metadata.SequenceNr == _sequenceNr:
                OnSaveFailed(HighWaterMarkWriter.NotWritten(failed.Cause));
                break;
            case Signal.TimedOut when _isLoaded:
                OnSaveFailed(HighWaterMarkWriter.NotAnswered(timeout));
                break;
            case Signal.TimedOut:
                AnswerReaders(new JournalFailed(HighWaterMarkWriter.NotAnswered(timeout)));
                break;
            case Signal.IntervalElapsed:
                SaveIfDue();
                break;
            case ISnapshotResponse:
                // A late reply, or a reply about an old entry. Both are harmless, because the highest entry counts.
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Forget(string mark, long upTo)
    {
        if (_marks.TryGetValue(mark, out var noted) && noted.Number <= upTo)
            _marks.Remove(mark);
    }

    private SharedMarkLoaded NumberOf(string mark) => new(_marks.TryGetValue(mark, out var noted) ? noted.Number : -1);

    private void Read(string mark)
    {
        if (_isLoaded)
        {
            Sender.Tell(NumberOf(mark), Self);
            return;
        }

        _readers.Add((mark, Sender));
        if (_readers.Count > 1)
            return;
        store.Tell(new LoadSnapshot(id, SnapshotSelectionCriteria.Latest, long.MaxValue), Self);
        WaitFor(Signal.TimedOut, timeout);
    }

    private void Loaded(SelectedSnapshot? found)
    {
        try
        {
            var list = found is null ? new MarkList([]) : StorageEnvelope.Read(found.Snapshot) as MarkList;
            foreach (var (mark, number) in list?.Marks
                ?? throw new CorruptJournalException("The record stored as its shared high-water marks has another type."))
                _marks[mark] = (number, null);
        }
        catch (Exception failure) when (failure is CorruptJournalException or SerializationException)
        {
            OnUnreadable(failure);
            return;
        }

        (_isLoaded, _sequenceNr) = (true, found?.Metadata.SequenceNr ?? 0);
        _intactNr = _sequenceNr;
        AnswerReaders(failure: null);
    }

    private void OnUnreadable(Exception cause)
    {
        var failure = RecoveryFailureClassifier.Of(cause, id);
        if (previousReader is null || failure is not JournalCorrupt)
        {
            AnswerReaders(failure);
            return;
        }

        Context.GetLogger().Warning("The high-water marks {0} are corrupt, so the previous ones are used: {1}", id, cause.Message);
        Timers.CancelAll();
        _search = Context.ActorOnSameDispatcher(previousReader);
    }

    private void OnPreviousFound(PreviousMarksReader.Found previous)
    {
        foreach (var (mark, number) in previous.List.Marks)
            _marks[mark] = (number, null);

        // The time exceeds the number of every corrupt list, because there is at most one save a second.
        (_isLoaded, _intactNr) = (true, previous.Number);
        _sequenceNr = Math.Max(previous.Number + 1, Context.System.Scheduler.Now.ToUnixTimeMilliseconds());
        AnswerReaders(failure: null);
        Rewrite();
    }

    /// <summary>Replaces both stored lists.</summary>
    private void Rewrite()
    {
        _dueSaves = _isLoaded ? 2 : 0;
        SaveIfDue();
    }

    /// <summary>Replies to the waiting readers. After a failure, the next reader triggers another load.</summary>
    private void AnswerReaders(ILocalMessage? failure)
    {
        Timers.CancelAll();
        foreach (var (mark, journal) in _readers)
            journal.Tell(failure is null ? NumberOf(mark) : new SharedMarkFailed(failure), Self);
        _readers.Clear();
    }

    private void SaveIfDue()
    {
        if (_dueSaves == 0 || Timers.IsTimerActive(typeof(Signal)))
            return;
        _dueSaves--;
        var list = new MarkList([.. InOrder.Select(static mark => new ListedMark(mark.Key, mark.Value.Number))]);
        store.Tell(new SaveSnapshot(new SnapshotMetadata(id, ++_sequenceNr, DateTime.UnixEpoch), StorageEnvelope.Write(list)), Self);
        WaitFor(Signal.TimedOut, timeout);
    }

    /// <summary>
    /// Fails the journals that rely on the shared marks, as if their own marks had failed. A journal's next incarnation saves its own mark
    /// before it starts.
    /// </summary>
    private void OnSaveFailed(string detail)
    {
        foreach (var (mark, (number, journal)) in InOrder.ToList())
        {
            journal?.Tell(new SharedMarkFailed(new JournalFailed(detail)), Self);
            _marks[mark] = (number, null);
        }

        WaitFor(Signal.IntervalElapsed, HighWaterMarkWriter.Interval);
    }

    // The single timer waits either for the store's reply or for the save interval. A save may start only while it is inactive.
    private void WaitFor(Signal signal, TimeSpan time) => Timers.StartSingleTimer(typeof(Signal), signal, time);

    private enum Signal
    {
        TimedOut,
        IntervalElapsed,
    }
}
