using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>The scrub's access to the journal, one request at a time.</summary>
internal sealed class JournalReads(IActorRef journal, IActorRef replica, IActorRef scrub)
{
    private Action<IPersistentRepresentation>? _check;
    private Action<string?>? _done;
    private Action<JournalExtent>? _located;
    private string? _defect;

    /// <summary>Passes a range of events to a check, which throws at a defect. Reports the first defect or failure, or null.</summary>
    public void Replay(string id, long from, long to, Action<IPersistentRepresentation> check, Action<string?> done)
    {
        (_check, _done, _defect) = (check, done, null);
        journal.Tell(new ReplayMessages(from, to, long.MaxValue, id, scrub), scrub);
    }

    /// <summary>Asks the journal's writer which records must exist now.</summary>
    public void Locate(Action<JournalExtent> located)
    {
        _located = located;
        replica.Tell(new LocateRecords(scrub), scrub);
    }

    /// <summary>Handles a reply.</summary>
    public void Receive(object message)
    {
        switch (message)
        {
            case JournalExtent extent:
                _located?.Invoke(extent);
                break;
            case ReplayedMessage replayed when _defect is null:
                Check(replayed.Persistent);
                break;
            case RecoverySuccess or ReplayMessagesFailure when _done is { } done:
                (_check, _done) = (null, null);
                done(_defect ?? (message as ReplayMessagesFailure)?.Cause.GetBaseException().Message);
                break;
        }
    }

    private void Check(IPersistentRepresentation stored)
    {
        try
        {
            _check?.Invoke(stored);
        }
        catch (Exception defect) when (defect is SerializationException or InvalidDataException)
        {
            _defect = defect.Message;
        }
    }
}
