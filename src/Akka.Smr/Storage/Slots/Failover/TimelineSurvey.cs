using Akka.Actor;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Writing;

namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>Reads all slots from one timeline, although an address may lead to a former primary and to the new one in turn.</summary>
internal sealed class TimelineSurvey(ActorSystem system, SlotStorage storage)
{
    private readonly RowSerializer _claims = PostgreSqlStorage.Of(system).SerializerOf(storage.Slots.JournalPluginId);
    private readonly RowSerializer _rows = PostgreSqlStorage.Of(system).SerializerOf(storage.Records.SnapshotPluginId);

    /// <param name="known">The last view. Its server is the default before the first.</param>
    public async Task<FailoverView> Read(FailoverView known)
    {
        var server = await storage.Database!.ReadServer().ConfigureAwait(false);
        if (server.IsBefore(known.Server))
            throw new IOException(FailoverTexts.FormerPrimary(server, known.Server));
        var database = storage.Database.On(server.Timeline);

        // A claim that this view lacks follows the record's decision.
        var stored = await ReadRow(database, FailoverRecords.IdOf(storage.Slots)).ConfigureAwait(false);
        var record = stored is null ? null : FailoverRecords.ReadRecord(stored.SequenceNr, Decode(stored));
        var hasReports = record is not null && (record.Timeline != server.Timeline || record.Decisions > 0);
        var slots = new List<SlotView>();
        foreach (var earlier in known.Slots)
        {
            // A claim never changes, but its number may repeat on another timeline.
            var claim = known.Timeline == server.Timeline ? earlier.Claim : null;
            var slot = await ReadSlot(database, earlier.Slot, claim).ConfigureAwait(false);
            var reportId = FailoverRecords.ReportIdOf(storage.Slots, slot.Slot);
            var report = hasReports ? await ReadRow(database, reportId).ConfigureAwait(false) : null;
            slots.Add(report is null ? slot : slot with { Report = FailoverRecords.ReadReport(Decode(report)) });
        }

        return new FailoverView(server, record, slots);
    }

    private static async Task<SnapshotRow?> ReadRow(ISlotDatabase database, string id, long from = 0, long to = long.MaxValue) =>
        (await database.Read(new SlotQuery.Snapshot(id, new SnapshotRange(from, to))).ConfigureAwait(false)).Snapshot;

    private async Task<SlotView> ReadSlot(ISlotDatabase database, int slot, SlotClaim? claim)
    {
        var id = SlotRecords.IdOf(storage.Slots, slot);
        var number = (await database.Read(new SlotQuery.Events(id, 1, 0, 0)).ConfigureAwait(false)).Highest;
        if (number == 0)
            return new SlotView(slot, null);
        if (claim?.Number != number)
        {
            var rows = (await database.Read(new SlotQuery.Events(id, number, number, 1)).ConfigureAwait(false)).Events;
            claim = SlotRecords.ReadClaim(number, rows is [var row] ? StorageEnvelope.Read(_claims.Read(row.Payload)) : null);
        }

        var renewal = await ReadRow(database, id, number, number).ConfigureAwait(false);
        return SlotRecords.WithRenewal(new SlotView(slot, claim), renewal is null ? null : DecodeRenewal(renewal));
    }

    private object Decode(SnapshotRow row) => StorageEnvelope.Read(_rows.Read(row.Payload));

    private object? DecodeRenewal(SnapshotRow row)
    {
        try
        {
            return Decode(row);
        }
        catch (CorruptBytesException)
        {
            return null;
        }
    }
}
