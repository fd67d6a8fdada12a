using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Feeds;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Storage.Snapshots;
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
internal sealed class EraserActor(GroupSettings settings, SurvivorReport? leader, bool onlyReplaced) : StorageProcedure(settings)
{
    // The number of chunks deleted at a time, so that the store is not blocked for long.
    private const int StepChunks = 256;

    // The number of records read at a time.
    private const int StepRecords = 128;

    // At a standby: the report of the primary's leader, once a log has needed it.
    private SurvivorReport? _primaryLeader;
    private bool _awaitsPrimary;

    private SiteView Site => SiteContext.Of(Context.System).ViewFor(Settings.Owner);

    /// <summary>Creates the props for a group that has, or may have, run on this node with these settings.</summary>
    /// <param name="system">The node.</param>
    /// <param name="requested">The settings.</param>
    /// <param name="leader">The report of the group's leader. The data is kept if it has committed entries that the leader lacks.
    /// A standby passes null, and the eraser asks the primary if a log is of another epoch.</param>
    public static Props Props(ExtendedActorSystem system, GroupSettings requested, SurvivorReport? leader = null)
    {
        var settings = PluginInstances.DeclareAndValidate(
            system, Model.Settings.NodeSettingsResolver.Complete(system, requested, hostsReplica: false));
        return Actor.Props.Create(() => new EraserActor(settings, leader, false));
    }

    /// <summary>Creates the props to erase only the corrupt data that a running replica has replaced under a new storage id.</summary>
    public static Props AfterRepair(GroupSettings settings, SurvivorReport repaired) =>
        Actor.Props.Create(() => new EraserActor(settings, repaired, true));

    protected override ILocalMessage ResultOf(string? failure) => new Erased(failure);

    protected override void OnReceive(object message)
    {
        if (message is not SurvivorReport report)
        {
            base.OnReceive(message);
        }
        else if (_awaitsPrimary && report.IsLeader)
        {
            _primaryLeader = report;
            _awaitsPrimary = false;
            Next();
        }
    }

    protected override IEnumerable<Action> Steps()
    {
        foreach (var step in ReadLast(JournalIds.Identity(Settings)))
            yield return step;
        if (Corruption is { IsEndUncertain: false })
            throw new IOException("its storage id is corrupt");
        if (Events is [var name])
        {
            // A group that does not run now may have stored its data under the shard's name.
            var stored = As<StorageIdentity>(StorageEnvelope.Read(name.Payload));
            if (stored.ReadOwner() is { } owner && owner != Settings.Owner)
                yield break;
            foreach (var step in Identity(stored, name.SequenceNr))
                yield return step;
        }

        for (var notes = JournalIds.Erasing(Settings); !onlyReplaced;)
        {
            yield return LoadHighest(notes);
            if (Stored.IsCorrupt)
                throw new IOException(Stored.Failure);
            if (Stored is not { Found: { } found, Number: var number })
                yield break;
            foreach (var step in Data(StorageIdCopy.Read(As<SnapshotPiece>(found))))
                yield return step;
            yield return () => Store.Delete(notes, number, OnStoreOutcome);
        }
    }

    /// <summary>Erases the data of replaced storage ids. Then rewrites the storage id without them, or deletes it.</summary>
    private IEnumerable<Action> Identity(StorageIdentity stored, long sequenceNr)
    {
        var self = stored.Read().Self;
        foreach (var step in (stored.ReadReplacement()?.Replaced ?? []).SelectMany(old => KeepIfInConflict(old).Concat(Data(old))))
            yield return step;
        if (!onlyReplaced)
        {
            foreach (var step in KeepIfInConflict(self.Storage))
                yield return step;
            yield return () => Store.Call(StorageOwnerRegistry.RegistrationRequest(Settings, Context.System), OnStoreOutcome);
            yield return NoteErasure(self.Storage, sequenceNr);
            if (StorageIdCopy.IsKept(Context.System, Settings))
                yield return DeleteUpTo(JournalIds.IdentityCopy(Settings));
        }

        var kept = onlyReplaced ? StorageIdActor.EventOf(Settings, self) : null;
        foreach (var step in ReplaceEvents(JournalIds.Identity(Settings), kept))
            yield return step;
    }

    private IEnumerable<Action> Data(StorageId storage)
    {
        var ids = new SnapshotIds(Settings, storage);
        foreach (var step in Records(storage).Concat(Snapshots(ids)).Concat(Chunks(ids)))
            yield return step;
        if (TableStorages.Find(Context.System, Settings) is { } tables)
            TableFiles.DeleteAll(tables, Settings, storage);
        Context.GetLogger().Info(
            "Group {0}: erased the data of member {1} with storage id {2}.", Settings.Name, Settings.NodeName, storage);
    }

    /// <summary>Fails if the member has halted with <see cref="ReplicaFault.TwoHistories"/>, or would stop if it met the leader.</summary>
    private IEnumerable<Action> KeepIfInConflict(StorageId storage)
    {
        var id = JournalIds.Records(Settings, storage);
        foreach (var step in ReadLast(id))
            yield return step;
        var (last, end) = (ReadableRecordIn(Events.LastOrDefault()), Corruption is { IsEndUncertain: true } ? 0 : Highest);
        var conflict = onlyReplaced && last is not null && last.Group.Id != leader!.Group.Id
            ? $"It belongs to another group of this name, {last.Group}."
            : last?.Record.Conflict;
        if (conflict is null && leader is null && last is not null && FindForkedCut(last.Group) is { } cut)
            yield return () => AskPrimary(cut);
        if (conflict is null && (leader ?? _primaryLeader) is { } report)
        {
            var history = new StoredHistory();
            for (var from = Math.Max(1, last?.NeededFrom ?? end - StepRecords); from <= end; from += StepRecords)
            {
                yield return Replay(id, from, Math.Min(end, from + StepRecords - 1));
                Events.ForEach(stored => history.Add(ReadableRecordIn(stored)));
                if (Corruption is not null)
                    history.Add(null);
            }

            conflict = history.FindConflict(report);
            if (!onlyReplaced && history.FindLoss(report, ConsentFor(last?.Group ?? report.Group), TablesOf) is { } loss)
            {
                var remedy = Site.Role == SiteRole.Standby
                    ? "call SiteClient.Rejoin"
                    : $"call RegionClient.DiscardSupersededReplicas with {Settings.NodeName}";
                throw new IOException(
                    $"it is from before a recovery or promotion, and may be the only copy of acknowledged data. {loss} Copy this node's "
                    + $"storage if you need that data. Then {remedy}");
            }
        }

        if (conflict is not null)
        {
            throw new IOException(
                $"it may be the only copy of acknowledged commands ({ReplicaFault.TwoHistories}). {conflict} Copy this node's storage if "
                + "you need them, and then wipe it");
        }

        long? TablesOf(GroupId group) => TableFiles.CheckpointOf(Context.System, Settings, group, storage);
    }

    /// <summary>Returns a standby's position of the group if a log is of another epoch, and no rejoin has named that epoch.</summary>
    private CutPosition? FindForkedCut(GroupId own)
    {
        if (Site.Cut?.Find(Settings.Name) is not { } cut || cut.Group.Id != own.Id || cut.Group == own)
            return null;
        return DiscardRule.Decide(new LocalLog(own, Last: null), cut.Group, ancestry: null, ConsentFor(own)).Discards ? null : cut;
    }

    private void AskPrimary(CutPosition cut)
    {
        var inspect = new RecoveryRequest(Settings.Name, RecoveryStep.Inspect) { WantsAncestry = true };
        var provider = ((ExtendedActorSystem)Context.System).Provider;
        foreach (var address in cut.Addresses)
        {
            if (AddressCache.TryParse(address, out var node))
                provider.ResolveActorRef(GroupPaths.ReplicaAt(node, Settings.Name)).Tell(inspect, Self);
        }

        _awaitsPrimary = true;
        var silence = new IOException("it is from before a recovery or promotion, and the primary's leader has not answered to compare it");
        Timers.StartSingleTimer(nameof(AskPrimary), new Status.Failure(silence), Settings.RequestTimeout);
    }

    private Consent ConsentFor(GroupId group) => Consent.Of(SiteContext.Of(Context.System), Site, group);

    private static StoredRecord? ReadableRecordIn(IPersistentRepresentation? stored)
    {
        try
        {
            return RecordIn(stored);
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
        var id = JournalIds.Records(Settings, storage);
        yield return ReadHighest(id);
        var bounds = Bounds(Highest, 2L * Settings.SnapshotAfterRecords, Settings.TrimRecords);
        foreach (var step in Corruption is null ? bounds.Select(upTo => DeleteEvents(id, upTo)) : ReplaceEvents(id, null))
            yield return step;
        yield return DeleteUpTo(JournalIds.Mark(Settings, storage));
        yield return DeleteUpTo(JournalIds.Scrub(Settings, storage));
    }

    private IEnumerable<Action> Snapshots(SnapshotIds ids)
    {
        yield return LoadHighest(ids.List);
        var list = Stored.Found is { } found ? As<SnapshotList>(found) : null;
        var isLost = Stored.IsCorrupt || list is { IsIncomplete: true };
        yield return () => Store.ListIds(ids.SnapshotPrefix, OnStoreOutcome);
        if (isLost && Stored.Found is null)
        {
            throw new IOException(
                "its list of snapshots was corrupt, so they cannot be found. Delete all persistence ids that start with "
                + $"{ids.SnapshotPrefix} from the snapshot store, and then {ids.List}");
        }

        foreach (var id in Stored.Found as string[] ?? (list?.Snapshots ?? []).Select(known => ids.Of(known.Name)))
            yield return DeleteUpTo(id);
        yield return DeleteUpTo(ids.List);
    }

    private IEnumerable<Action> Chunks(SnapshotIds ids)
    {
        yield return LoadHighest(ids.Events);
        if (Stored.IsCorrupt)
            yield return DeleteUpTo(ids.Events);
        var reach = Settings.Feed.MaxBytes > 0 ? Settings.Feed.MaxBytes / OpenChunk.MaxBytes : long.MaxValue;
        foreach (var chunk in Bounds(ChunkStore.ChunkOf(Stored.Number), reach, StepChunks))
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

    private Action DeleteUpTo(string id, long number = long.MaxValue) => () => Store.DeleteUpTo(id, number, OnStoreOutcome);
}
