using System.Globalization;
using Akka.Actor;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Failover;
using Akka.Smr.Storage.Slots.Writing;
using Change = Akka.Smr.Storage.PostgreSql.RowChange;

namespace Akka.Smr.TestKit.Storage;

/// <summary>
/// The transactions of slots on a <see cref="SharedDatabase"/>. They have the latency and the faults of the node's disk: a commit may fail,
/// land although it fails, or land much later.
/// </summary>
internal sealed class SimulatedSlotDatabase(DiskCalls calls, long timeline = 0) : ISlotDatabase
{
    private const string OtherTimeline = "The server has another timeline.";

    private bool IsOnOtherTimeline => timeline != 0 && (Timelines.NumberOf(timeline) != calls.Disk.Server!.Timeline || LacksStamp);

    private bool LacksStamp => Timelines.HasStamp(timeline)
        && !SnapshotsIn(Timelines.RowIdOf(timeline), new SnapshotRange(0, long.MaxValue)).Exists(row => Timelines.Read(row) == timeline);

    private DiskRows Journal => calls.Disk.Journal.Rows;

    private DiskRows Snapshots => calls.Disk.Snapshots.Rows;

    public static ISlotDatabase Open(ActorSystem system, GroupSettings settings) =>
        new SimulatedSlotDatabase(new DiskCalls(system, system.Settings.Config.GetConfig(settings.JournalPluginId)));

    public Task Connect() => Task.CompletedTask;

    public ISlotDatabase On(long timeline) => new SimulatedSlotDatabase(calls, timeline);

    public async Task<ServerState> ReadServer()
    {
        await calls.Read("server").ConfigureAwait(false);
        return new ServerState(System: 1, Timelines.Of(calls.Disk.Server!.Timeline), calls.Disk.Server.StandbyLag is not null)
        {
            Time = SimulatedWorld.Epoch.AddTicks(calls.Process.Loop.Now),
        };
    }

    public Task<string?> ReadRestoreTarget() =>
        IsOnOtherTimeline ? Task.FromException<string?>(new OtherTimelineException()) : Task.FromResult(calls.Disk.Server!.RestoreTarget);

    /// <summary>The ends of the log are the times of their last commits.</summary>
    public async Task<ReplicationState> ReadReplication()
    {
        await calls.Read("replication").ConfigureAwait(false);
        var now = calls.Process.Loop.Now;
        return new ReplicationState(now, now - calls.Disk.Server!.StandbyLag?.Ticks);
    }

    public async Task<Loaded> Read(SlotQuery query)
    {
        await ReadOnTimeline(query is SlotQuery.Events events ? $"highest {events.Id}" : $"snapshot {((SlotQuery.Snapshot)query).Id}")
            .ConfigureAwait(false);
        return Find(query);
    }

    public Task Replace(SnapshotRow row) => calls.Transact(calls.Disk.Snapshots, Describe(row.PersistenceId, row.SequenceNr), true, () =>
    {
        if (IsOnOtherTimeline)
            return OtherTimeline;
        if (Snapshots.HighestOf(row.PersistenceId) >= row.SequenceNr)
            return "The row has a newer version.";
        Apply(new SnapshotDeletion(row.PersistenceId, new SnapshotRange(0, long.MaxValue)));
        Apply(row);
        return null;
    });

    /// <summary>Without such snapshots, this takes no time and has no faults.</summary>
    public Task DeleteSnapshots(IReadOnlyList<string> ids) => ids.All(id => Snapshots.HighestOf(id) == 0)
        ? Task.CompletedTask
        : calls.Transact(calls.Disk.Snapshots, $"deletion of {ids[0]}", needsSpace: false, () =>
        {
            if (IsOnOtherTimeline)
                return OtherTimeline;
            foreach (var id in ids)
                Apply(new SnapshotDeletion(id, new SnapshotRange(0, long.MaxValue)));
            return null;
        });

    public Task Claim(StoredClaim claim, IReadOnlyList<(string Id, long Number)> surveyed)
    {
        var row = new StoredRow(false, 0, "", calls.Encode(claim.Bytes)).Write();
        return calls.Transact(calls.Disk.Journal, Describe(claim.Id, claim.Number), needsSpace: true, () =>
        {
            if (IsOnOtherTimeline)
                return OtherTimeline;
            if (surveyed.Any(slot => Journal.HighestOf(slot.Id) > slot.Number))
                return "A slot has a newer claim.";
            Journal.Set(claim.Id, claim.Number, row);
            Apply(new SnapshotDeletion(claim.PositionId, new SnapshotRange(0, long.MaxValue)));
            Snapshots.Set(claim.PositionId, claim.FirstPosition, row);
            return null;
        });
    }

    public async Task<(long Number, byte[] Bytes)[]> ReadNewestClaims(IReadOnlyList<string> ids)
    {
        await ReadOnTimeline($"highest {ids[0]}").ConfigureAwait(false);
        return [.. from id in ids let number = Journal.HighestOf(id) select (number, Journal.Find(id, number) ?? [])];
    }

    public Task Commit(StoredClaim claim, SlotBatch batch)
    {
        var what = string.Join(", ", batch.Changes.Select(static one => one.PersistenceId).Prepend(Describe("batch", batch.From)));
        var hasSnapshots = batch.Changes.Any(static change => change is SnapshotRow or SnapshotDeletion);
        var needsSpace = batch.Changes.Any(static change => change is EventRow or SnapshotRow);
        return calls.Transact(hasSnapshots ? calls.Disk.Snapshots : calls.Disk.Journal, what, needsSpace, () =>
        {
            if (IsOnOtherTimeline)
                return OtherTimeline;
            if (PositionOf(claim) != batch.From)
                return "The slot has another position.";
            if (batch.Changes.OfType<EventRow>().Any(row => Journal.Find(row.PersistenceId, row.SequenceNr) is not null))
                return "Cannot insert an event: the row already exists.";
            var position = Snapshots.Set(claim.PositionId, batch.From, null);
            Snapshots.Set(claim.PositionId, batch.To, position);
            foreach (var change in batch.Changes)
                Apply(change);
            return null;
        });
    }

    public async Task<long?> ReadPosition(StoredClaim claim)
    {
        await ReadOnTimeline($"snapshot {claim.PositionId}").ConfigureAwait(false);
        return PositionOf(claim);
    }

    public async Task<Loaded> Load(StoredClaim claim, long confirmed, SlotQuery query)
    {
        await ReadOnTimeline($"load of {claim.Id}").ConfigureAwait(false);
        if (WriterRules.Judge(claim.Number, confirmed, PositionOf(claim)) is PositionFinding.Behind or PositionFinding.Gone)
            throw new IOException("The slot has another position.");
        return Find(query);
    }

    private static string Describe(string id, long number) => string.Create(CultureInfo.InvariantCulture, $"{id}@{number}");

    private static RowPayload PayloadOf(StoredRow row) => new(row.Payload.SerializerId, row.Payload.Manifest, row.Payload.Bytes);

    private async Task ReadOnTimeline(string what)
    {
        await calls.Read(what).ConfigureAwait(false);
        if (IsOnOtherTimeline)
            throw new OtherTimelineException();
    }

    private Loaded Find(SlotQuery query)
    {
        if (query is SlotQuery.Snapshot snapshot)
            return new Loaded { Snapshot = SnapshotsIn(snapshot.Id, snapshot.Range).LastOrDefault() };
        var (id, first, last, max) = (SlotQuery.Events)query;
        var events =
            from stored in Journal.Of(id)
            where stored.Key >= first && stored.Key <= last
            let row = StoredRow.Read(stored.Value)
            where !row.IsDeleted
            select new EventRow(id, stored.Key, row.Timestamp, PayloadOf(row), row.Writer);
        return new Loaded { Highest = Journal.HighestOf(id), Events = [.. events.Take((int)Math.Min(max, int.MaxValue))] };
    }

    private long? PositionOf(StoredClaim claim) => SnapshotsIn(claim.PositionId, new SnapshotRange(0, long.MaxValue))
        .LastOrDefault(row => row.Payload.Bytes.AsSpan().SequenceEqual(claim.Bytes))?.SequenceNr;

    private List<SnapshotRow> SnapshotsIn(string id, SnapshotRange range) =>
    [
        .. from stored in Snapshots.Of(id)
           where stored.Key >= range.MinSequenceNr && stored.Key <= range.MaxSequenceNr
           let row = StoredRow.Read(stored.Value)
           where row.Timestamp >= range.MinTime && row.Timestamp <= range.MaxTime
           select new SnapshotRow(id, stored.Key, row.Timestamp, PayloadOf(row)),
    ];

    private void Apply(Change change)
    {
        var id = change.PersistenceId;
        switch (change)
        {
            case EventRow row:
                Journal.Set(id, row.SequenceNr, Encode(row.Time, row.Payload));
                break;
            case SnapshotRow row:
                Snapshots.Set(id, row.SequenceNr, Encode(row.Time, row.Payload));
                break;
            case EventDeletion deletion:
                SimulatedJournal.Deletions(Journal, id, deletion.UpTo).ForEach(one => Journal.Set(id, one.Number, one.Row));
                break;
            case SnapshotDeletion deletion:
                SnapshotsIn(id, deletion.Range).ForEach(row => Snapshots.Set(id, row.SequenceNr, null));
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(change));
        }
    }

    /// <summary>The writer's id is that of the process, as in the shared <see cref="SimulatedJournal"/>.</summary>
    private byte[] Encode(long time, RowPayload payload) => new StoredRow(
        false, time, $"{calls.Process}", new StoredPayload(payload.SerializerId ?? 0, payload.Manifest, payload.Bytes)).Write();
}
