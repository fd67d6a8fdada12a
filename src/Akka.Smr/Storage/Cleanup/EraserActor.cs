using System.Buffers.Binary;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Feeds;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Sqlite;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Storage.Cleanup;

/// <summary>
/// Deletes a member's stored data of a group: records, snapshots, events and tables. The creator must ensure that the member has been
/// removed from the group, and that no local replica of the group runs until this actor has finished.
/// </summary>
/// <remarks>
/// It is safe to interrupt at any point. The storage id is deleted first, so a replica that starts later finds either all of its data or
/// empty storage with a new id, never partial data. Before that, the old id is saved, so that the next attempt can find the remaining data.
/// The member stays in the storage owner registry: otherwise, members that were all erased could bootstrap their group a second time from
/// an outdated plan.
/// </remarks>
internal sealed class EraserActor : TimerActor
{
    // The number of chunks deleted at a time, so that the store is not blocked for long.
    private const int StepChunks = 256;

    // The number of records read at a time.
    private const int StepRecords = 128;

    private readonly GroupSettings _settings;
    private readonly SurvivorReport? _leader;
    private readonly SnapshotStoreClient _store;
    private readonly IActorRef _journal;
    private readonly IEnumerator<Action> _steps;

    // The results of the latest steps.
    private StoreOutcome _stored;
    private IPersistentRepresentation? _replayed;
    private long _highest;

    // Null unless the records are being compared with the leader's report.
    private StoredHistory? _history;

    public EraserActor(GroupSettings settings, SurvivorReport? leader)
    {
        (_settings, _leader) = (settings, leader);
        _store = new SnapshotStoreClient(Context, settings);
        _journal = DurablePlugins.Of(Context.System).Journal(settings.JournalPluginId);
        _steps = Steps().GetEnumerator();
    }

    /// <summary>Creates the props for a group that has, or may have, run on this node with these settings.</summary>
    /// <param name="system">The node.</param>
    /// <param name="requested">The settings.</param>
    /// <param name="leader">The report of the group's leader. The data is kept if it has committed entries that the leader lacks.</param>
    public static Props Props(ExtendedActorSystem system, GroupSettings requested, SurvivorReport? leader = null)
    {
        var settings = PluginInstances.DeclareAndValidate(
            system, Model.Settings.NodeSettingsResolver.Complete(system, requested, hostsReplica: false));
        return Actor.Props.Create(() => new EraserActor(settings, leader));
    }

    protected override void PreStart() => Next();

    protected override void PostStop() => _steps.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SnapshotStoreCall.Answered answer:
                _store.OnAnswered(answer);
                break;
            case ReplayedMessage replayed:
                _replayed = replayed.Persistent;
                _history?.Add(RecordIn(_replayed));
                break;
            case RecoverySuccess read:
                _highest = read.HighestSequenceNr;
                Next();
                break;
            case DeleteMessagesSuccess:
                Next();
                break;
            case ReplayMessagesFailure when _history is not null:
                _history.Add(null);
                Next();
                break;
            case ReplayMessagesFailure failed:
                Finish(failed.Cause.Message);
                break;
            case DeleteMessagesFailure failed:
                Finish(failed.Cause.Message);
                break;
            case Signal.TimedOut:
                Finish($"the journal has not answered for {_settings.JournalWriteTimeout.TotalSeconds} s");
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>Each step is one call to the journal or the snapshot store. The next step starts when that call has completed.</summary>
    private IEnumerable<Action> Steps()
    {
        var (identity, notes) = (JournalIds.Identity(_settings), JournalIds.Erasing(_settings));
        yield return ToJournal(new ReplayMessages(1, long.MaxValue, long.MaxValue, identity, Self));
        if (_replayed is { } name)
        {
            // A group that does not run now may have stored its data under the shard's name.
            var stored = As<StorageIdentity>(StorageEnvelope.Read(name.Payload));
            if (stored.ReadOwner() is { } owner && owner != _settings.Owner)
                yield break;
            var own = stored.Read().Self.Storage;
            foreach (var step in KeepIfInConflict(own))
                yield return step;
            var note = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64LittleEndian(note, own.Value);
            yield return () => _store.Call(StorageOwnerRegistry.RegistrationRequest(_settings, Context.System), OnStoreOutcome);
            yield return () => _store.Save(notes, name.SequenceNr, new SnapshotPiece(note), OnStoreOutcome);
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
            if (TableStorages.Find(Context.System, _settings) is { } tables)
                TableFiles.DeleteAll(tables, _settings, storage);
            yield return () => _store.Delete(notes, number, OnStoreOutcome);
            Context.GetLogger().Info(
                "Group {0}: erased the data of member {1} with storage id {2}.", _settings.Name, _settings.NodeName, storage);
        }
    }

    /// <summary>Fails if the member has halted with <see cref="ReplicaFault.TwoHistories"/>, or would if it met the leader.</summary>
    private IEnumerable<Action> KeepIfInConflict(StorageId storage)
    {
        var id = JournalIds.Records(_settings, storage);
        yield return ToJournal(new ReplayMessages(1, 0, 0, id, Self));
        _replayed = null;
        yield return ToJournal(new ReplayMessages(Math.Max(1, _highest), _highest, 1, id, Self));
        var last = RecordIn(_replayed);
        var conflict = last?.Record.Conflict;
        if (conflict is null && last is not null && _leader is not null)
        {
            var history = _history = new StoredHistory();
            for (var (from, end) = (Math.Max(1, last.NeededFrom), _highest); from <= end; from += StepRecords)
                yield return ToJournal(new ReplayMessages(from, Math.Min(end, from + StepRecords - 1), StepRecords, id, Self));
            (conflict, _history) = (history.FindConflict(_leader), null);
        }

        if (conflict is not null)
        {
            throw new IOException(
                $"it may be the only copy of acknowledged commands ({ReplicaFault.TwoHistories}). {conflict} Copy this node's storage if "
                + "you need them, and then wipe it");
        }
    }

    private static StoredRecord? RecordIn(IPersistentRepresentation? stored)
    {
        try
        {
            return stored is null ? null : As<JournalRecord>(StorageEnvelope.Read(stored.Payload)).Read();
        }
        catch (SerializationException)
        {
            // The data of a member that was replaced because it is corrupt must be erasable.
            return null;
        }
    }

    // A journal cannot report where its records begin. They usually reach back to the second-last snapshot; the first step deletes anything
    // older.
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
        var reach = _settings.Feed.MaxBytes > 0 ? _settings.Feed.MaxBytes / OpenChunk.MaxBytes : long.MaxValue;
        foreach (var chunk in Bounds(ChunkStore.ChunkOf(_stored.Number), reach, StepChunks))
            yield return DeleteUpTo(ids.Events, ChunkStore.LastNumberOf(chunk));
        yield return DeleteUpTo(ChunkStore.ListOf(ids.Events));
    }

    /// <summary>
    /// Returns ascending numbers, one step apart, that end at the highest number and start at most <paramref name="reach"/> below it. Empty
    /// if the highest number is zero.
    /// </summary>
    private static IEnumerable<long> Bounds(long highest, long reach, long step)
    {
        for (var below = Math.Min(reach, highest - 1) / step * step; highest > 0 && below >= 0; below -= step)
            yield return highest - below;
    }

    private static T As<T>(object? stored) =>
        stored is T wanted ? wanted : throw new SerializationException($"the stored record is not a {typeof(T).Name}");

    private Action LoadHighest(string id) => () => _store.LoadHighest(id, long.MaxValue, OnStoreOutcome);

    private Action DeleteUpTo(string id, long number = long.MaxValue) => () => _store.DeleteUpTo(id, number, OnStoreOutcome);

    private Action ToJournal(IJournalRequest request) => () =>
    {
        _journal.Tell(request, Self);
        Timers.StartSingleTimer(Signal.TimedOut, _settings.JournalWriteTimeout);
    };

    private void OnStoreOutcome(StoreOutcome outcome)
    {
        _stored = outcome;
        if (outcome.Failure is null)
            Next();
        else
            Finish(outcome.Failure);
    }

    private void Next()
    {
        Timers.CancelAll();
        try
        {
            if (_steps.MoveNext())
                _steps.Current();
            else
                Finish(failure: null);
        }
        catch (Exception unreadable) when (unreadable is SerializationException or IOException or UnauthorizedAccessException)
        {
            Finish(unreadable.Message);
        }
    }

    private void Finish(string? failure)
    {
        Context.Parent.Tell(new Erased(failure), Self);
        Context.Stop(Self);
    }

    private enum Signal
    {
        TimedOut,
    }
}
