using System.Collections.Immutable;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// The receiving side of a handover. It collects a batch, and accepts or rejects it. It stages pages invisibly, and decides with the last
/// one, which also carries the timers, effects and sessions. A target that is still in memory moves to disk with the first page.
/// </summary>
internal sealed class HandoverTarget(
    HandoverParticipant owner, StateMachineApi shard, ApplyContext apply, AggregateStore store, ShardOptions options)
{
    private SliceOwnership Ownership
    {
        get => owner.Ownership;
        set => owner.Ownership = value;
    }

    public TransferAck Receive(TransferChunk chunk)
    {
        if (IsDecided(chunk.Batch))
            return new TransferAck(0, Ownership.Decided);

        // The payload includes the batch, so a different batch has a different hash.
        var chunks = Ownership.IncomingChunks is [var first, ..] && first.Hash == chunk.Hash ? Ownership.IncomingChunks : [];
        var received = chunks is [.., var last] ? last.Offset + last.Bytes.Length : 0;
        if (chunk.Offset != received)
            return new TransferAck(received, null);
        if (received + chunk.Bytes.Length >= chunk.Length)
            return Unpack(chunks.Add(chunk));
        Ownership = Ownership with { IncomingChunks = chunks.Add(chunk) };
        return new TransferAck(received + chunk.Bytes.Length, null);
    }

    public TransferAck Reject(RejectTransferBatch command) =>
        IsDecided(command.Batch) ? new TransferAck(0, Ownership.Decided) : Decide(new TransferDecision(command.Batch, command.Reason, 0));

    /// <summary>Removes the pages of an incoming batch, unless it was accepted.</summary>
    public void DiscardStaged()
    {
        store.Rows?.DiscardStaged();
        foreach (var slice in Ownership.IncomingKeys?.Slices.Where(slice => !owner.Serves(slice)) ?? [])
            store.Keys.Drop(slice);
        Ownership = Ownership with { IncomingKeys = null };
    }

    private bool IsDecided(TransferBatchId batch) => Ownership.Decided is { } last && !last.Batch.IsBefore(batch);

    private TransferAck Decide(TransferDecision decision)
    {
        Ownership = Ownership with { IncomingChunks = [], Decided = decision };
        DiscardStaged();
        return new TransferAck(0, decision);
    }

    /// <summary>Applies a complete payload. Any defect in it is detected before the state changes.</summary>
    private TransferAck Unpack(ImmutableList<TransferChunk> chunks)
    {
        var (id, bytes) = (chunks[0].Batch, new byte[chunks.Sum(static chunk => chunk.Bytes.Length)]);
        foreach (var chunk in chunks)
            chunk.Bytes.CopyTo(bytes.AsMemory(chunk.Offset));
        if (TransferPayload.HashOf(bytes) != chunks[0].Hash)
            return Decide(new TransferDecision(id, "The aggregates were damaged on their way.", 0));
        var payload = TransferPayload.Read(bytes);
        if (payload.Version != apply.Version)
            return Decide(new TransferDecision(
                id,
                $"The aggregates are of version {payload.Version}, and shard {options.Number} runs version {apply.Version}: update all "
                + $"nodes first.", 0));
        if (ObjectionTo(payload.Batch) is { } objection)
            return Decide(new TransferDecision(id, objection, 0));
        if (Ownership.IncomingKeys is { } earlier && earlier.Batch != id)
            DiscardStaged();
        if (payload.Keys is not null)
            return ReceiveKeys(payload);
        if (payload.After is not null)
            return ReceivePage(payload);

        var mark = shard.Sessions.Import(payload.Sessions.Span, apply.ClusterTime.Ticks);
        foreach (var (aggregate, record) in payload.Aggregates.Aggregates)
            store.Add(aggregate, record.ToArray());
        foreach (var ended in payload.Aggregates.EndedImports)
            store.EndedImports.Add(ended);
        return Decide(Accept(payload, mark));
    }

    /// <summary>Returns why the shard cannot take a batch that may have locks; null if it can.</summary>
    private string? ObjectionTo(TransferBatch batch) => batch.Stamp > 0 && !shard.ReplicatesDecisions
        ? $"The aggregates take part in transactions, and shard {options.Number} still replicates commands. Wait until it has switched."
        : null;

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

        var mark = shard.Sessions.Import(page.Sessions.Span, apply.ClusterTime.Ticks);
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

    private TransferDecision Accept(TransferPayload payload, UInt128 mark)
    {
        if (payload.IsChecked && !owner.IsSourceChecked)
            Ownership = Ownership with { HasCheckedSource = true };
        if (payload.Batch.Exports is { } exports && shard.IsStrictCommand)
            shard.AddSubscriptions(exports);
        store.BucketEnds.Add(payload.Aggregates.BucketEnds);
        store.StartStates.Add(payload.Aggregates.StartStates);
        owner.Serve(payload.Batch);
        owner.Past.OnArrival(payload.Batch.Slices.Keys);
        return new TransferDecision(payload.Batch.Id, null, mark);
    }
}
