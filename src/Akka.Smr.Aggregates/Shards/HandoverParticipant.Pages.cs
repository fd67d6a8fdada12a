using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards.Keys;

namespace Akka.Smr.Aggregates.Shards;

/// <content>
/// Sends a batch from disk in pages, so that neither shard holds it in memory. The target stages each page invisibly, and decides with the
/// last one, which also carries the timers, effects and sessions. A target that is still in memory moves to disk with the first page.
/// </content>
internal sealed partial class HandoverParticipant
{
    // Leaves room for the other fields of a payload, so that a page usually fits in one chunk.
    private const int PageOverheadBytes = 512;

    private TransferChunk PackPage(TransferBatch batch, ReadTransferChunk query)
    {
        var (slices, after) = (batch.Slices.Keys.ToList(), KeyPages.AfterKeys(query.After));
        var (rows, next) = store.ReadPage(slices, after, query.MaxBytes - PageOverheadBytes - (2 * after.Length));
        var payload = next is null
            ? PayloadOf(batch, rows with { EndedImports = [.. rows.EndedImports, .. store.EndedImports.View(slices)] }, query.SessionMark)
            : new TransferPayload(apply.Version, batch with { Slices = batch.Slices.Clear(), Timers = [], Calls = [] }, rows, default);
        return ChunkOf(payload with { After = after, Next = next });
    }

    private TransferAck ReceivePage(TransferPayload page)
    {
        var (id, staged) = (page.Batch.Id, store.Rows?.StagedUpTo(page.Batch.Id) ?? "");
        Ownership = Ownership with { IncomingChunks = [] };
        if (page.After != staged)
            return new TransferAck(0, null) { After = staged };
        if (page.Next is { } next)
        {
            store.MoveToDisk().Stage(id, page.Aggregates, next);
            return new TransferAck(0, null) { After = next };
        }

        var mark = Sessions.Import(page.Sessions.Span, apply.ClusterTime.Ticks);
        var rows = store.MoveToDisk();
        rows.Stage(id, page.Aggregates, "");
        foreach (var slice in page.Batch.Slices.Keys)
            store.Drop(slice);
        rows.AcceptStaged();
        return Decide(Accept(page, mark));
    }

    private TransferAck ReceiveKeys(TransferPayload page)
    {
        Ownership = Ownership with { IncomingChunks = [], IncomingKeys = KeyPages.Store(store.Keys, Ownership.IncomingKeys, page) };
        return new TransferAck(0, null) { After = Ownership.IncomingKeys.After };
    }

    /// <summary>Removes the pages of an incoming batch, unless it was accepted.</summary>
    private void DiscardStaged()
    {
        store.Rows?.DiscardStaged();
        foreach (var slice in Ownership.IncomingKeys?.Slices.Where(slice => !Serves(slice)) ?? [])
            store.Keys.Drop(slice);
        Ownership = Ownership with { IncomingKeys = null };
    }

    private void Drop(int slice)
    {
        store.Drop(slice);
        store.Keys.Drop(slice);
    }
}
