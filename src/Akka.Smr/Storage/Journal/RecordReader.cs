using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Reads events of one persistence id, a portion at a time: the next is asked for when the one before has been taken. In a recovery of
/// Akka's own the journal pushes them all, as fast as it can, and however many there are they wait in memory.
/// </summary>
internal sealed class RecordReader(
    string id, GroupSettings settings, IActorContext context, ActorTimers timers, IActorRef journal, Action<IPersistentRepresentation> take, Action<Exception?> done)
{
    // How long the journal may take is said in its own configuration, for recoveries of Akka's.
    private readonly TimeSpan _patience = context.System.Settings.Config.GetTimeSpan(
        $"{(settings.JournalPluginId.Length > 0 ? settings.JournalPluginId : "akka.persistence.journal-plugin-fallback")}.recovery-event-timeout", TimeSpan.FromSeconds(30));

    private readonly IActorRef _self = context.Self;
    private long _next;
    private long _end;

    // While the first event is looked for: none up to the one number, and one, if there is any, at the other.
    private long _missing;
    private long _present;
    private bool _isLooking;
    private bool _hasSeen;

    /// <summary>
    /// Reads everything up to a sequence number. Where the events begin, behind those that were deleted, no journal can be asked; a single
    /// event can be asked for, so the beginning is found by halving.
    /// </summary>
    public void ReadUpTo(long end)
    {
        (_missing, _present, _end) = (0, end, end);
        _isLooking = end > 0;
        if (_isLooking)
            LookAt(1);
        else
            End(null);
    }

    /// <summary>Reads one event.</summary>
    public void ReadOne(long sequenceNr)
    {
        (_next, _end) = (sequenceNr, sequenceNr);
        AskNext();
    }

    /// <summary>Takes the journal's answers, or a timer's message; returns false for what is none of these.</summary>
    public bool TryTake(object message)
    {
        switch (message)
        {
            case ReplayedMessage when _isLooking:
                _hasSeen = true;
                return true;
            case ReplayedMessage replayed:
                take(replayed.Persistent);
                return true;
            case RecoverySuccess:
                GoOn();
                return true;
            case ReplayMessagesFailure failed:
                End(failed.Cause);
                return true;
            case Overdue:
                End(new TimeoutException($"it has not answered for {_patience.TotalSeconds} s"));
                return true;
            default:
                return false;
        }
    }

    private void GoOn()
    {
        if (!_isLooking)
        {
            AskNext();
            return;
        }

        if (_hasSeen)
            _present = _next;
        else
            _missing = _next;
        if (_present - _missing > 1)
        {
            LookAt(_missing + ((_present - _missing) / 2));
            return;
        }

        _isLooking = false;
        _next = _present;
        AskNext();
    }

    private void LookAt(long sequenceNr)
    {
        _hasSeen = false;
        _next = sequenceNr;
        Ask(sequenceNr, sequenceNr);
    }

    private void AskNext()
    {
        if (_next > _end)
        {
            End(null);
            return;
        }

        var from = _next;
        _next = Math.Min(from + settings.ReplayRecords, _end + 1);
        Ask(from, _next - 1);
    }

    // The bound is the last number, and not a count: a database reads as many rows at once as its plugin likes, whatever the count.
    private void Ask(long from, long to)
    {
        journal.Tell(new ReplayMessages(from, to, long.MaxValue, id, _self), _self);
        timers.StartSingleTimer(Overdue.Instance, Overdue.Instance, _patience);
    }

    private void End(Exception? failure)
    {
        timers.Cancel(Overdue.Instance);
        done(failure);
    }

    private sealed record Overdue : ILocalMessage
    {
        public static Overdue Instance { get; } = new();
    }
}
