using System.Buffers;
using System.Collections.Immutable;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// The sending side of a handover. It takes a batch of slices out of service, provides their data, and acts on the target's decision. A
/// batch from disk is sent in pages, so that neither shard holds it in memory.
/// </summary>
internal sealed class HandoverSource(
    HandoverParticipant owner, StateMachineApi shard, ApplyContext apply, AggregateStore store, AggregateRecordCodec codec,
    ShardOptions options)
{
    // Leaves room for the other fields of a payload, so that a page usually fits in one chunk.
    private const int PageOverheadBytes = 512;

    // The last payload read, as a single chunk. It is a local cache and not part of the replicated state.
    private (TransferChunk Whole, bool HasKeys, (UInt128 Mark, string After, bool IsPage) For)? _packed;

    public HandoverProgress Advance(AdvanceHandover command)
    {
        var (number, _, to, slices) = command.Handover;
        if (owner.Ownership.OutgoingBatch is { } open && open.Id == command.LastDecision?.Batch)
            FinishBatch(open, isAccepted: command.LastDecision.Refusal is null);

        if (number > owner.Ownership.Closed && owner.Ownership.OutgoingBatch is null)
        {
            if (command.MaxSlices is { } max && slices.Any(owner.Serves))
                Suspend(new TransferBatchId(number, apply.Index), to, [.. slices.Where(owner.Serves).Take(max)]);
            else
                owner.Ownership = owner.Ownership with { Closed = number };
        }

        return owner.Ownership.OutgoingBatch is { } batch && batch.Id.Handover == number
            ? new HandoverProgress(batch.Id, [.. batch.Slices.Keys])
            : new HandoverProgress(null, [.. slices.Where(slice => owner.ShardOf(slice) == to)]);
    }

    /// <summary>
    /// Returns a <see cref="LinkedTransfer"/>; null if the batch is not open. The batch's keys come first, each chunk as a
    /// <see cref="KeyTransfer"/>.
    /// </summary>
    public object? Read(ReadTransferChunk query)
    {
        if (owner.Ownership.OutgoingBatch is not { } batch || batch.Id != query.Batch)
            return null;
        var wanted = (query.SessionMark, After: query.After ?? "", IsPage: store.Rows is not null);
        if (_packed is null || _packed.Value.For != wanted)
        {
            _packed = KeyPages.Read(store.Keys, batch, wanted.After, query.MaxBytes - PageOverheadBytes, apply.Version) is { } keys
                ? (ChunkOf(keys), true, wanted)
                : (wanted.IsPage ? PackPage(batch, query) : Pack(batch, query.SessionMark), false, wanted);
        }

        var whole = _packed.Value.Whole;
        var offset = Math.Min(query.Offset, whole.Length);
        var chunk = whole with { Offset = offset, Bytes = whole.Bytes.Slice(offset, Math.Min(query.MaxBytes, whole.Length - offset)) };
        return _packed.Value.HasKeys ? new KeyTransfer(chunk) : new LinkedTransfer(chunk, wanted.IsPage);
    }

    public void FinishBatch(TransferBatch batch, bool isAccepted)
    {
        (owner.Ownership, _packed) = (owner.Ownership with { OutgoingBatch = null }, null);
        if (!isAccepted)
        {
            owner.Serve(batch);
            return;
        }

        owner.Ownership = owner.Ownership with { MovedOut = GoneTo(batch.To, batch) };
        foreach (var slice in batch.Slices.Keys)
            owner.Drop(slice);
        var serves = owner.Serves;
        shard.Sessions.Drop(name => !SessionNames.MayBeOf(name, serves));
    }

    public void ClearCache() => _packed = null;

    /// <summary>
    /// Takes slices out of service. Replies to their pending effects are ignored from now on: the shard that serves them next retries the
    /// effects with the same idempotency keys.
    /// </summary>
    private void Suspend(TransferBatchId id, int to, int[] slices)
    {
        var now = apply.ClusterTime.Ticks;
        var timers = shard.Timers.Where(timer => IsMoving(timer.Command)).ToList();
        var effects = shard.Effects.Where(effect => IsMoving(effect.Message)).ToList();
        var batch = new TransferBatch(
            id,
            to,
            slices.ToImmutableSortedDictionary(
                static slice => slice, slice => UntilNow(owner.OffsetsOf(slice)) with { Fork = owner.ForkOf(slice) }),
            [.. timers.Select(
                timer => new SuspendedTimer(timer.Key, Math.Max(0, timer.DueTicks - now), timer.IntervalTicks, timer.Command))],
            [.. effects.Select(effect => AggregateEnvelopeCodec.KeepKey(effect.Message, shard.KeyOf(effect.Id)))])
        {
            Stamp = owner.Past.Clock.Applied,
            Fence = owner.Clock.Fence,
            ComparedWith = owner.Clock.Restored?.ComparedRegions(),
            Exports = shard.IsStrictCommand && shard.Subscriptions.Where(CopySubscription.IsOfExport).ToList() is [_, ..] exports
                ? exports
                : null,
        };
        shard.InvalidateDecisions();
        timers.ForEach(timer => shard.CancelTimer(timer.Key));
        effects.ForEach(effect => shard.RemoveEffect(effect.Id));
        owner.Ownership = owner.Ownership with
        {
            OutgoingBatch = batch,
            Received = owner.Ownership.Received.RemoveRange(slices),
            MovedOut = GoneTo(0, batch),
        };

        bool IsMoving(ReadOnlyMemory<byte> envelope) => AggregateEnvelopeCodec.SliceOf(envelope) is { } slice && slices.Contains(slice);

        SliceOffsets UntilNow(SliceOffsets offsets) =>
            new(offsets.Index + apply.Index, offsets.Ticks + now,
                [.. offsets.PreviousFeedOffsets, new ShardFeedOffset(options.Number, shard.LastEvent)]);
    }

    private ImmutableSortedDictionary<int, int> GoneTo(int target, TransferBatch batch) =>
        owner.Ownership.MovedOut.SetItems(batch.Slices.Keys.Select(slice => KeyValuePair.Create(slice, target)));

    private TransferChunk Pack(TransferBatch batch, UInt128 mark)
    {
        var aggregates = new ShardPart([.. ShardParts.Of(store.View(batch.Slices.Keys), codec).SelectMany(static part => part.Aggregates)])
        {
            EndedImports = store.EndedImports.View(batch.Slices.Keys),
        };
        return ChunkOf(PayloadOf(batch, aggregates, mark));
    }

    private TransferChunk PackPage(TransferBatch batch, ReadTransferChunk query)
    {
        var (slices, after) = (batch.Slices.Keys.ToList(), KeyPages.AfterKeys(query.After));
        var (rows, next) = store.ReadPage(slices, after, query.MaxBytes - PageOverheadBytes - (2 * after.Length));
        var payload = next is null
            ? PayloadOf(batch, rows with { EndedImports = [.. rows.EndedImports, .. store.EndedImports.View(slices)] }, query.SessionMark)
            : new TransferPayload(apply.Version, batch with { Slices = batch.Slices.Clear(), Timers = [], Calls = [] }, rows, default);
        return ChunkOf(payload with { After = after, Next = next });
    }

    private TransferPayload PayloadOf(TransferBatch batch, ShardPart aggregates, UInt128 mark)
    {
        var sessions = new ArrayBufferWriter<byte>();
        var isMoving = batch.Slices.ContainsKey;
        aggregates = aggregates with { BucketEnds = store.BucketEnds.View(batch.Slices.Keys), StartStates = store.StartStates.View() };
        shard.Sessions.Export(name => SessionNames.MayBeOf(name, isMoving), mark, sessions);
        return new TransferPayload(apply.Version, batch, aggregates, sessions.WrittenMemory) { IsChecked = shard.IsStateChecked };
    }

    private static TransferChunk ChunkOf(TransferPayload payload)
    {
        var bytes = payload.Write();
        return new TransferChunk(payload.Batch.Id, TransferPayload.HashOf(bytes), bytes.Length, 0, bytes);
    }
}
