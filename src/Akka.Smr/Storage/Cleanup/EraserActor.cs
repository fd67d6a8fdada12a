using System.Buffers.Binary;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Feeds;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Storage.Cleanup;

/// <summary>
/// Deletes what a member has stored of a group: records, snapshots and events. Whoever makes it sees to it that the group counts the member no more, and
/// that no replica of it runs here until this has ended.
/// </summary>
/// <remarks>
/// It may be cut off anywhere. The name of the disk goes first, so a replica that begins here afterwards finds either all that it had, or an empty disk
/// under a new name; never a part. The old name is noted before that, for the next attempt to find the rest by. The member stays in the register
/// of the storage: with an old plan, members that were all erased would found their group a second time.
/// </remarks>
internal sealed class EraserActor : UntypedActor
{
    // Deleted at a time, so that the store is not held for long.
    private const int StepChunks = 256;

    private readonly ActorTimers _timers = new(Context);
    private readonly GroupSettings _settings;
    private readonly SnapshotStoreClient _store;
    private readonly IActorRef _journal;
    private readonly IEnumerator<Action> _steps;

    // What the last steps have found.
    private StoreOutcome _stored;
    private IPersistentRepresentation? _replayed;
    private long _highest;

    public EraserActor(GroupSettings settings)
    {
        _settings = settings;
        _store = new SnapshotStoreClient(Context, settings);
        _journal = Persistence.Persistence.Instance.Apply(Context.System).JournalFor(settings.JournalPluginId);
        _steps = Steps().GetEnumerator();
    }

    /// <summary>Of a group that has run here with these settings, or might have.</summary>
    public static Props Props(ExtendedActorSystem system, GroupSettings asked)
    {
        var settings = PluginInstances.Give(system, Model.Settings.NodeSettingsResolver.Complete(system, asked, hostsReplica: false));
        return Actor.Props.Create(() => new EraserActor(settings));
    }

    protected override void PreStart() => Next();

    protected override void PostStop()
    {
        _timers.CancelAll();
        _steps.Dispose();
    }

    protected override bool AroundReceive(Receive receive, object message) => !_timers.Admit(ref message) || base.AroundReceive(receive, message);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SnapshotStoreCall.Answered answer:
                _store.OnAnswered(answer);
                break;
            case ReplayedMessage replayed:
                _replayed = replayed.Persistent;
                break;
            case RecoverySuccess read:
                _highest = read.HighestSequenceNr;
                Next();
                break;
            case DeleteMessagesSuccess:
                Next();
                break;
            case ReplayMessagesFailure failed:
                End(failed.Cause.Message);
                break;
            case DeleteMessagesFailure failed:
                End(failed.Cause.Message);
                break;
            case Overdue:
                End($"the journal has not answered for {_settings.JournalWriteTimeout.TotalSeconds} s");
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>Each is one call to journal or store. The next is asked for when it has been answered.</summary>
    private IEnumerable<Action> Steps()
    {
        var (identity, notes) = (JournalIds.Identity(_settings), JournalIds.Erasing(_settings));
        yield return ToJournal(new ReplayMessages(1, long.MaxValue, long.MaxValue, identity, Self));
        if (_replayed is { } name)
        {
            var note = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64LittleEndian(note, As<StorageIdentity>(StorageEnvelope.Read(name.Payload)).Read().Self.Storage.Value);
            yield return () => _store.Call(StorageOwnerRegistry.MovingIn(_settings, Context.System), Hear);
            yield return () => _store.Save(notes, name.SequenceNr, new SnapshotPiece(note), Hear);
            yield return ToJournal(new DeleteMessagesTo(identity, name.SequenceNr, Self));
        }

        while (true)
        {
            yield return LoadHighest(notes);
            if (_stored is not { Found: { } found, Number: var number })
                yield break;
            var storage = new StorageId(BinaryPrimitives.ReadInt64LittleEndian(As<SnapshotPiece>(found).Bytes.Span));
            var ids = new SnapshotIds(_settings, storage);
            foreach (var step in Records(storage).Concat(Snapshots(ids)).Concat(Events(ids)))
                yield return step;
            yield return () => _store.Delete(notes, number, Hear);
            Context.GetLogger().Info("Group {0}: what member {1} had stored as disk {2} is erased.", _settings.Name, _settings.NodeName, storage);
        }
    }

    // No journal can be asked where its records begin. As a rule they reach back to the snapshot before the last; the first step takes what is older.
    private IEnumerable<Action> Records(StorageId storage)
    {
        var id = JournalIds.Records(_settings, storage);
        yield return ToJournal(new ReplayMessages(1, 0, 0, id, Self));
        foreach (var upTo in Bounds(_highest, 2L * _settings.SnapshotAfterRecords, _settings.TrimRecords))
            yield return ToJournal(new DeleteMessagesTo(id, upTo, Self));
        yield return DeleteUpTo(JournalIds.Mark(_settings, storage));
    }

    private IEnumerable<Action> Snapshots(SnapshotIds ids)
    {
        yield return LoadHighest(ids.List);
        foreach (var known in _stored.Found is { } list ? As<SnapshotList>(list).Snapshots : [])
            yield return DeleteUpTo(ids.Of(known.Name));
        yield return DeleteUpTo(ids.List);
    }

    private IEnumerable<Action> Events(SnapshotIds ids)
    {
        yield return LoadHighest(ids.Events);
        var reach = _settings.Feed.MaxBytes > 0 ? _settings.Feed.MaxBytes / OpenChunk.MostBytes : long.MaxValue;
        foreach (var chunk in Bounds(ChunkStore.ChunkOf(_stored.Number), reach, StepChunks))
            yield return DeleteUpTo(ids.Events, ChunkStore.LastNumberOf(chunk));
        yield return DeleteUpTo(ChunkStore.ListOf(ids.Events));
    }

    /// <summary>Rising numbers a step apart, from at most so far below the highest one up to it; none if that is zero.</summary>
    private static IEnumerable<long> Bounds(long highest, long reach, long step)
    {
        for (var below = Math.Min(reach, highest - 1) / step * step; highest > 0 && below >= 0; below -= step)
            yield return highest - below;
    }

    private static T As<T>(object? stored) => stored is T wanted ? wanted : throw new SerializationException($"what stands there is no {typeof(T).Name}");

    private Action LoadHighest(string id) => () => _store.LoadHighest(id, long.MaxValue, Hear);

    private Action DeleteUpTo(string id, long number = long.MaxValue) => () => _store.DeleteUpTo(id, number, Hear);

    private Action ToJournal(IJournalRequest request) => () =>
    {
        _journal.Tell(request, Self);
        _timers.StartSingleTimer(Overdue.Instance, Overdue.Instance, _settings.JournalWriteTimeout);
    };

    private void Hear(StoreOutcome outcome)
    {
        _stored = outcome;
        if (outcome.Failure is null)
            Next();
        else
            End(outcome.Failure);
    }

    private void Next()
    {
        _timers.CancelAll();
        try
        {
            if (_steps.MoveNext())
                _steps.Current();
            else
                End(failure: null);
        }
        catch (SerializationException unreadable)
        {
            End(unreadable.Message);
        }
    }

    private void End(string? failure)
    {
        Context.Parent.Tell(new Erased(failure), Self);
        Context.Stop(Self);
    }

    private sealed record Overdue : ILocalMessage
    {
        public static Overdue Instance { get; } = new();
    }
}
