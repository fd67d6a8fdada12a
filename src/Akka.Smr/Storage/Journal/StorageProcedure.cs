using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Runs a sequence of calls to a replica's journal and snapshot store, reports to its parent, and stops. Corrupt data is a result that the
/// next step can examine. Any other failure ends the sequence.
/// </summary>
internal abstract class StorageProcedure(GroupSettings settings, int loadAttempts = 3) : TimerActor
{
    private readonly IActorRef _journal = DurablePlugins.Of(Context.System).Journal(settings);
    private IEnumerator<Action>? _steps;
    private EmbeddedFolder? _folder;
    private bool _mayAppendFail;

    protected GroupSettings Settings => settings;

    protected SnapshotStoreClient Store { get; } = new(Context, settings, loadAttempts);

    /// <summary>The result of the last call to the snapshot store.</summary>
    protected StoreOutcome Stored { get; private set; }

    /// <summary>The events that the last replay has returned.</summary>
    protected List<IPersistentRepresentation> Events { get; } = [];

    /// <summary>The highest sequence number as of the last successful replay.</summary>
    protected long Highest { get; private set; }

    /// <summary>The corruption that has ended the last replay, or null.</summary>
    protected JournalCorrupt? Corruption { get; private set; }

    /// <summary>The failure of the last <see cref="TryAppend"/>, or null.</summary>
    protected string? AppendFailure { get; private set; }

    private EmbeddedFolder Folder => _folder ??= EmbeddedFolder.TryOpen((ExtendedActorSystem)Context.System, settings.JournalPluginId)
        ?? throw new IOException("the journal has lost unknown events, and cannot continue after them");

    /// <summary>Returns an event's record; null if it is missing or corrupt. Throws if another version may be able to read it.</summary>
    protected static StoredRecord? RecordIn(IPersistentRepresentation? stored) =>
        UnlessCorrupt(stored, static read => (read as JournalRecord)?.Read());

    /// <summary>The same for a storage id.</summary>
    protected static StorageIdentity? IdentityIn(IPersistentRepresentation? stored) =>
        UnlessCorrupt(stored, static read => read is StorageIdentity identity && identity.Read().Self != default ? identity : null);

    /// <summary>Each step is one call. The next step starts when that call has completed.</summary>
    protected abstract IEnumerable<Action> Steps();

    /// <summary>Returns the message for the parent, given the reason for an early end or null.</summary>
    protected abstract ILocalMessage ResultOf(string? failure);

    protected override void PreStart() => Next();

    protected override void PostStop()
    {
        _steps?.Dispose();
        _folder?.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SnapshotStoreCall.Answered answer:
                Store.OnAnswered(answer);
                break;
            case ReplayedMessage replayed:
                Events.Add(replayed.Persistent);
                break;
            case RecoverySuccess read:
                Highest = read.HighestSequenceNr;
                Next();
                break;
            case ReplayMessagesFailure failed when RecoveryFailureClassifier.Of(failed.Cause, "") is JournalCorrupt corrupt:
                Corruption = corrupt;
                Next();
                break;
            case LastIntact last:
                if (last.Payload is not null)
                    Events.Add(new Persistent(last.Payload, last.SequenceNr));
                Next();
                break;
            case DeleteMessagesSuccess or WriteMessageSuccess or Signal.StartedAfresh:
                Next();
                break;
            case WriteMessagesSuccessful:
            case WriteMessagesFailed when _mayAppendFail:
                break;
            case WriteMessageFailure or WriteMessageRejected when _mayAppendFail:
                var cause = (message as WriteMessageFailure)?.Cause ?? ((WriteMessageRejected)message).Cause;
                AppendFailure = cause.GetBaseException().Message;
                Next();
                break;
            default:
                if (FailureIn(message) is { } failure)
                    Finish(failure);
                else
                    Unhandled(message);
                break;
        }
    }

    protected Action Replay(string id, long from, long to) => () =>
    {
        Events.Clear();
        Corruption = null;
        Request(_journal, new ReplayMessages(from, to, Math.Max(0, to - from + 1), id, Self))();
    };

    protected Action ReadHighest(string id) => Replay(id, 1, 0);

    /// <summary>Reads the last event. If the end is uncertain, reads the last intact one, and keeps <see cref="Corruption"/>.</summary>
    protected IEnumerable<Action> ReadLast(string id)
    {
        yield return ReadHighest(id);
        if (Corruption is { IsEndUncertain: true })
            yield return () => Folder.ReadLastIntact(id).PipeTo(Self, success: static one => new LastIntact(one.SequenceNr, one.Payload));
        else if (Corruption is null && Highest > 0)
            yield return Replay(id, Highest, Highest);
    }

    protected Action Append(string id, long sequenceNr, byte[] bytes) => Request(
        _journal, new WriteMessages([new AtomicWrite(new Persistent(bytes, sequenceNr, id, writerGuid: $"repair-{sequenceNr}"))], Self, 0));

    /// <summary>Like <see cref="Append"/>, but a failure does not end the sequence.</summary>
    protected Action TryAppend(string id, long sequenceNr, byte[] bytes) => () =>
    {
        AppendFailure = null;
        _mayAppendFail = true;
        Append(id, sequenceNr, bytes)();
    };

    protected Action DeleteEvents(string id, long upTo) => Request(_journal, new DeleteMessagesTo(id, upTo, Self));

    /// <summary>Deletes all events of an id, corrupt or not. If an event is given, appends it first, and keeps it.</summary>
    protected IEnumerable<Action> ReplaceEvents(string id, byte[]? bytes)
    {
        yield return ReadHighest(id);
        if (Corruption is not null)
        {
            yield return () => Folder.StartAfresh(id, bytes).PipeTo(Self, success: static _ => Signal.StartedAfresh);
            yield break;
        }

        if (bytes is not null)
            yield return Append(id, Highest + 1, bytes);
        if (Highest > 0)
            yield return DeleteEvents(id, Highest);
    }

    /// <summary>Notes that the event of a storage id is about to be deleted; see <see cref="JournalIds.Erasing"/>.</summary>
    protected Action NoteErasure(StorageId storage, long sequenceNr) =>
        () => Store.Save(JournalIds.Erasing(settings), sequenceNr, StorageIdCopy.PieceOf(storage), OnStoreOutcome);

    protected Action LoadHighest(string id) => () => Store.LoadHighest(id, long.MaxValue, OnStoreOutcome);

    protected Action Request(IActorRef to, object request) => () =>
    {
        to.Tell(request, Self);
        Timers.StartSingleTimer(Signal.TimedOut, settings.JournalWriteTimeout);
    };

    protected void OnStoreOutcome(StoreOutcome outcome)
    {
        Stored = outcome;
        if (outcome.Failure is null || outcome.IsCorrupt)
            Next();
        else
            Finish(outcome.Failure);
    }

    protected void Next()
    {
        Timers.CancelAll();
        _mayAppendFail = false;
        try
        {
            if ((_steps ??= Steps().GetEnumerator()).MoveNext())
                _steps.Current();
            else
                Finish(failure: null);
        }
        catch (Exception failure)
            when (failure is SerializationException or IOException or UnauthorizedAccessException or InvalidDataException)
        {
            Finish(failure.Message);
        }
    }

    private static T? UnlessCorrupt<T>(IPersistentRepresentation? stored, Func<object, T?> read)
        where T : class
    {
        try
        {
            return stored is null ? null : read(StorageEnvelope.Read(stored.Payload));
        }
        catch (CorruptBytesException)
        {
            return null;
        }
    }

    private string? FailureIn(object message) => message switch
    {
        ReplayMessagesFailure failed => failed.Cause.Message,
        DeleteMessagesFailure failed => failed.Cause.Message,
        WriteMessagesFailed failed => failed.Cause.Message,
        WriteMessageRejected failed => failed.Cause.Message,
        Status.Failure failed => failed.Cause.GetBaseException().Message,
        SharedMarkFailed { Failure: JournalFailed failed } => failed.Detail,
        SharedMarkFailed => "the shared high-water marks cannot be read",
        Signal.TimedOut => $"the journal has not answered for {settings.JournalWriteTimeout.TotalSeconds} s",
        _ => null,
    };

    private void Finish(string? failure)
    {
        Context.Parent.Tell(ResultOf(failure), Self);
        Context.Stop(Self);
    }

    private sealed record LastIntact(long SequenceNr, object? Payload) : ILocalMessage;

    private enum Signal
    {
        TimedOut,
        StartedAfresh,
    }
}
