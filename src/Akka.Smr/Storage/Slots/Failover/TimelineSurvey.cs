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
        var server = await storage.Database.ReadServer().ConfigureAwait(false);
        var database = storage.Database.On(server.Timeline);

        // A claim that this view lacks follows the record's decision.
        var record = await ReadRecord(database).ConfigureAwait(false);
        var isPromoted = server.Timeline != 0 && record is not null && record.Timeline != server.Timeline;
        if (isPromoted)
        {
            server = server with { Timeline = await ReadStamped(database, server, known.Server).ConfigureAwait(false) };
            database = storage.Database.On(server.Timeline);

            // The first read may have reached another server with the same number.
            if (record!.Timeline != server.Timeline)
                record = await ReadRecord(database).ConfigureAwait(false);
        }

        RefuseFormerPrimary(server, known.Server);
        if (server.Timeline != 0 && server.Timeline != known.Timeline)
            await database.DeleteSnapshots(Timelines.OtherRowIdsOf(server.Timeline)).ConfigureAwait(false);
        if (isPromoted && record?.Timeline != server.Timeline)
            server = server with { RestoreTarget = await database.ReadRestoreTarget().ConfigureAwait(false) };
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

    private static void RefuseFormerPrimary(ServerState server, ServerState known)
    {
        if (server.IsBefore(known))
            throw new IOException(FailoverTexts.FormerPrimary(server, known));
    }

    /// <summary>Returns the id of a promoted server's timeline. The first node that sees the server stores it.</summary>
    private static async Task<long> ReadStamped(ISlotDatabase database, ServerState server, ServerState known)
    {
        var id = Timelines.RowIdOf(server.Timeline);
        if (await ReadRow(database, id).ConfigureAwait(false) is { } stored)
            return Timelines.Read(stored);
        var next = Timelines.Next(server, known.Timeline);
        RefuseFormerPrimary(server with { Timeline = next }, known);
        var write = database.Replace(Timelines.RowOf(next));
        await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!write.IsCompletedSuccessfully && await ReadRow(database, id).ConfigureAwait(false) is { } ofFasterNode)
            return Timelines.Read(ofFasterNode);
        await write.ConfigureAwait(false);
        return next;
    }

    private async Task<FailoverRecord?> ReadRecord(ISlotDatabase database) =>
        await ReadRow(database, FailoverRecords.IdOf(storage.Slots)).ConfigureAwait(false) is { } stored
            ? FailoverRecords.ReadRecord(stored.SequenceNr, Decode(stored))
            : null;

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
