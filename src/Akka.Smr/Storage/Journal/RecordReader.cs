using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Reads the events of one persistence id in batches, requesting each batch after the previous one has been processed. In Akka.NET's own
/// recovery the journal pushes all events as fast as it can, and any number of them may wait in memory.
/// </summary>
internal sealed class RecordReader(
    string id, GroupSettings settings, IActorContext context, ActorTimers timers, IActorRef journal,
    Action<IPersistentRepresentation> onEvent, Action<Exception?> done)
{
    // Use the timeout that the journal's configuration sets for Akka.NET's own recovery.
    private readonly TimeSpan _timeout = context.System.Settings.Config.GetTimeSpan(
        $"{(settings.JournalPluginId.Length > 0 ? settings.JournalPluginId : "akka.persistence.journal-plugin-fallback")}.recovery-event-timeout", TimeSpan.FromSeconds(30));

    private readonly IActorRef _self = context.Self;
    private long _next;
    private long _end;

    // The bounds of the search for the first event: none exists up to _missing, and one exists at _present if any does.
    private long _missing;
    private long _present;
    private bool _isSearching;
    private bool _hasSeen;

    /// <summary>The highest sequence number, as of the last request that has succeeded.</summary>
    public long Highest { get; private set; }

    /// <summary>Reads only <see cref="Highest"/>.</summary>
    public void ReadHighest() => ReadAtOnce(0);

    /// <summary>Reads all events with one request, so they must be few.</summary>
    public void ReadAll() => ReadAtOnce(long.MaxValue);

    /// <summary>
    /// Reads all events up to a sequence number. A journal cannot report the first event that was not deleted, so it is found by binary
    /// search with single-event reads.
    /// </summary>
    public void ReadUpTo(long end)
    {
        (_missing, _present, _end) = (0, end, end);
        _isSearching = end > 0;
        if (_isSearching)
            Probe(1);
        else
            Finish(null);
    }

    /// <summary>Reads one event.</summary>
    public void ReadOne(long sequenceNr) => ReadRange(sequenceNr, sequenceNr);

    /// <summary>Reads the events between two sequence numbers, inclusive.</summary>
    public void ReadRange(long from, long to)
    {
        (_next, _end) = (from, to);
        RequestNextBatch();
    }

    /// <summary>Handles a reply of the journal or a timer message, and returns false for any other message.</summary>
    public bool TryHandle(object message)
    {
        switch (message)
        {
            case ReplayedMessage when _isSearching:
                _hasSeen = true;
                return true;
            case ReplayedMessage replayed:
                onEvent(replayed.Persistent);
                return true;
            case RecoverySuccess success:
                Highest = success.HighestSequenceNr;
                OnReplayCompleted();
                return true;
            case ReplayMessagesFailure failed:
                Finish(failed.Cause);
                return true;
            case Signal.TimedOut:
                Finish(new TimeoutException($"it has not answered for {_timeout.TotalSeconds} s"));
                return true;
            default:
                return false;
        }
    }

    private void ReadAtOnce(long to)
    {
        _next = 1;
        _end = 0;
        RequestRange(1, to);
    }

    private void OnReplayCompleted()
    {
        if (!_isSearching)
        {
            RequestNextBatch();
            return;
        }

        if (_hasSeen)
            _present = _next;
        else
            _missing = _next;
        if (_present - _missing > 1)
        {
            Probe(_missing + ((_present - _missing) / 2));
            return;
        }

        _isSearching = false;
        _next = _present;
        RequestNextBatch();
    }

    private void Probe(long sequenceNr)
    {
        _hasSeen = false;
        _next = sequenceNr;
        RequestRange(sequenceNr, sequenceNr);
    }

    private void RequestNextBatch()
    {
        if (_next > _end)
        {
            Finish(null);
            return;
        }

        var from = _next;
        _next = Math.Min(from + settings.ReplayRecords, _end + 1);
        RequestRange(from, _next - 1);
    }

    // Limit by sequence number, not by count: a database plugin chooses how many rows it reads at once, regardless of the count.
    private void RequestRange(long from, long to)
    {
        journal.Tell(new ReplayMessages(from, to, long.MaxValue, id, _self), _self);
        timers.StartSingleTimer(Signal.TimedOut, _timeout);
    }

    private void Finish(Exception? failure)
    {
        timers.Cancel(Signal.TimedOut);
        done(failure);
    }

    private enum Signal
    {
        TimedOut,
    }
}
