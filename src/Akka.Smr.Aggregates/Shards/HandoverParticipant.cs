using System.Buffers;
using System.Collections.Immutable;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>The shard's side of the handover protocol: tracks which slices the shard serves, and sends and receives slices.</summary>
/// <remarks>
/// No slice is ever served by two shards or lost. The source takes a batch's slices out of service and keeps their data. The target accepts
/// or rejects the batch permanently, at one entry of its log. The source drops the slices or resumes serving them only on the decision
/// about that same batch. Any message may be duplicated or arbitrarily delayed.
/// </remarks>
internal sealed partial class HandoverParticipant(
    StateMachineApi shard, ApplyContext apply, AggregateStore store, AggregateRecordCodec codec, ShardOptions options)
{
    // The last payload read, as a single chunk. It is a local cache and not part of the replicated state.
    private (TransferChunk Whole, bool HasKeys, (UInt128 Mark, string After, bool IsPage) For)? _packed;

    public SliceOwnership Ownership { get; private set; } = SliceOwnership.Untouched;

    /// <summary>
    /// False if the aggregates may date from release 1.0.0. A shard that was added to a region is a new group, so it learns that from the
    /// first batch that it receives.
    /// </summary>
    public bool IsSourceChecked => options.Number <= options.InitialShards || Ownership.HasCheckedSource;

    /// <summary>True if a slice that the shard has received, or is sending, has a <see cref="SliceOffsets.Fork"/>.</summary>
    public bool HasForkedSlices =>
        Ownership.Received.Values.Concat(Ownership.OutgoingBatch?.Slices.Values ?? []).Any(static offsets => offsets.Fork != 0);

    private SessionTable Sessions => shard.Sessions;

    public void Restore(SliceOwnership ownership) => (Ownership, _packed) = (ownership, null);

    public bool Serves(int slice) => ShardOf(slice) == options.Number;

    /// <summary>Returns the shard that serves a slice, as far as is known here; zero for none.</summary>
    public int ShardOf(int slice) => Ownership.MovedOut.TryGetValue(slice, out var target) ? target
        : Slices.InitialShardOf(slice, options.InitialShards) == options.Number || Ownership.Received.ContainsKey(slice) ? options.Number
        : 0;

    public SliceOffsets OffsetsOf(int slice) => Ownership.Received.TryGetValue(slice, out var offsets) ? offsets : SliceOffsets.None;

    /// <summary>Returns the <see cref="SliceOffsets.Fork"/> of a served slice. One that has never moved has the shard's own.</summary>
    public long ForkOf(int slice) => Ownership.Received.TryGetValue(slice, out var offsets) ? offsets.Fork : shard.LastForkIndex;

    /// <summary>Records a fork of the shard in the slices that it has received or is sending. They take it to their next shards.</summary>
    public void MarkForked(Succession succession)
    {
        if (succession.ForkIndex == 0 || Ownership is { Received.IsEmpty: true, OutgoingBatch: null })
            return;
        Ownership = Ownership with
        {
            Received = Marked(Ownership.Received, succession.ForkIndex),
            OutgoingBatch =
                Ownership.OutgoingBatch is { } batch ? batch with { Slices = Marked(batch.Slices, succession.ForkIndex) } : null,
        };
    }

    public HandoverProgress Advance(AdvanceHandover command)
    {
        var (number, _, to, slices) = command.Handover;
        if (Ownership.OutgoingBatch is { } open && open.Id == command.LastDecision?.Batch)
            FinishBatch(open, isAccepted: command.LastDecision.Refusal is null);

        if (number > Ownership.Closed && Ownership.OutgoingBatch is null)
        {
            if (command.MaxSlices is { } max && slices.Any(Serves))
                Suspend(new TransferBatchId(number, apply.Index), to, [.. slices.Where(Serves).Take(max)]);
            else
                Ownership = Ownership with { Closed = number };
        }

        return Ownership.OutgoingBatch is { } batch && batch.Id.Handover == number
            ? new HandoverProgress(batch.Id, [.. batch.Slices.Keys])
            : new HandoverProgress(null, [.. slices.Where(slice => ShardOf(slice) == to)]);
    }

    /// <summary>
    /// Returns a <see cref="TransferChunk"/>, or a <see cref="TransferPage"/> from disk; null if the batch is not open. After a fork it
    /// returns a <see cref="ForkedTransfer"/>, also for the first batch, so that a target refuses before a slice is out of service.
    /// A batch with stored comparers has that form too, because an earlier version would drop them.
    /// The batch's keys come first, each chunk as a <see cref="KeyTransfer"/>.
    /// </summary>
    public object? Read(ReadTransferChunk query)
    {
        if (Ownership.OutgoingBatch is not { } batch || batch.Id != query.Batch)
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
        if (_packed.Value.HasKeys)
            return new KeyTransfer(chunk);
        if (shard.LastForkIndex != 0 || HasForkedSlices || ComparerMarks.MayBeIn(whole.Bytes.Span))
            return new ForkedTransfer(chunk, wanted.IsPage);
        return wanted.IsPage ? new TransferPage(chunk) : chunk;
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

    private static ImmutableSortedDictionary<int, SliceOffsets> Marked(ImmutableSortedDictionary<int, SliceOffsets> slices, long fork) =>
        slices.ToImmutableSortedDictionary(static slice => slice.Key, slice => slice.Value with { Fork = fork });

    private bool IsDecided(TransferBatchId batch) => Ownership.Decided is { } last && !last.Batch.IsBefore(batch);

    private TransferAck Decide(TransferDecision decision)
    {
        Ownership = Ownership with { IncomingChunks = [], Decided = decision };
        DiscardStaged();
        return new TransferAck(0, decision);
    }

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
            slices.ToImmutableSortedDictionary(static slice => slice, slice => UntilNow(OffsetsOf(slice)) with { Fork = ForkOf(slice) }),
            [.. timers.Select(
                timer => new SuspendedTimer(timer.Key, Math.Max(0, timer.DueTicks - now), timer.IntervalTicks, timer.Command))],
            [.. effects.Select(effect => AggregateEnvelopeCodec.KeepKey(effect.Message, shard.KeyOf(effect.Id)))])
        {
            Stamp = Clock.Stamp,
            Fence = Clock.Fence,
            ComparedWith = Clock.Restored?.ComparedRegions(),
        };
        shard.InvalidateDecisions();
        timers.ForEach(timer => shard.CancelTimer(timer.Key));
        effects.ForEach(effect => shard.RemoveEffect(effect.Id));
        Ownership =
            Ownership with { OutgoingBatch = batch, Received = Ownership.Received.RemoveRange(slices), MovedOut = GoneTo(0, batch) };

        bool IsMoving(ReadOnlyMemory<byte> envelope) => AggregateEnvelopeCodec.SliceOf(envelope) is { } slice && slices.Contains(slice);

        SliceOffsets UntilNow(SliceOffsets offsets) =>
            new(offsets.Index + apply.Index, offsets.Ticks + now,
                [.. offsets.PreviousFeedOffsets, new ShardFeedOffset(options.Number, shard.LastEvent)]);
    }

    /// <summary>Starts serving slices whose aggregates and sessions are stored here.</summary>
    private void Serve(TransferBatch batch)
    {
        shard.InvalidateDecisions();
        AdoptClock(batch);
        foreach (var timer in batch.Timers)
            shard.ImportTimer(timer.Key, timer.Command, timer.LeftTicks, timer.IntervalTicks);
        foreach (var effect in batch.Calls)
            shard.ImportEffect(effect);
        Ownership = Ownership with
        {
            Received = Ownership.Received.SetItems(batch.Slices.Select(slice => KeyValuePair.Create(slice.Key, FromNow(slice.Value)))),
            MovedOut = Ownership.MovedOut.RemoveRange(batch.Slices.Keys),
        };

        SliceOffsets FromNow(SliceOffsets offsets) => offsets with
        {
            Index = offsets.Index - apply.Index,
            Ticks = offsets.Ticks - apply.ClusterTime.Ticks,
            PreviousFeedOffsets = [.. offsets.PreviousFeedOffsets.Where(feed => feed.Shard != options.Number && feed.Offset > 0)],
        };
    }

    private void FinishBatch(TransferBatch batch, bool isAccepted)
    {
        (Ownership, _packed) = (Ownership with { OutgoingBatch = null }, null);
        if (!isAccepted)
        {
            Serve(batch);
            return;
        }

        Ownership = Ownership with { MovedOut = GoneTo(batch.To, batch) };
        foreach (var slice in batch.Slices.Keys)
            Drop(slice);
        var serves = Serves;
        Sessions.Drop(name => !SessionNames.MayBeOf(name, serves));
    }

    private ImmutableSortedDictionary<int, int> GoneTo(int target, TransferBatch batch) =>
        Ownership.MovedOut.SetItems(batch.Slices.Keys.Select(slice => KeyValuePair.Create(slice, target)));

    private TransferChunk Pack(TransferBatch batch, UInt128 mark)
    {
        var aggregates = new ShardPart([.. ShardParts.Of(store.View(batch.Slices.Keys), codec).SelectMany(static part => part.Aggregates)])
        {
            EndedImports = store.EndedImports.View(batch.Slices.Keys),
        };
        return ChunkOf(PayloadOf(batch, aggregates, mark));
    }

    private TransferPayload PayloadOf(TransferBatch batch, ShardPart aggregates, UInt128 mark)
    {
        var sessions = new ArrayBufferWriter<byte>();
        var isMoving = batch.Slices.ContainsKey;
        Sessions.Export(name => SessionNames.MayBeOf(name, isMoving), mark, sessions);
        return new TransferPayload(apply.Version, batch, aggregates, sessions.WrittenMemory) { IsChecked = shard.Losses.IsChecked };
    }

    private static TransferChunk ChunkOf(TransferPayload payload)
    {
        var bytes = payload.Write();
        return new TransferChunk(payload.Batch.Id, TransferPayload.HashOf(bytes), bytes.Length, 0, bytes);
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

        var mark = Sessions.Import(payload.Sessions.Span, apply.ClusterTime.Ticks);
        foreach (var (aggregate, record) in payload.Aggregates.Aggregates)
            store.Add(aggregate, record.ToArray());
        foreach (var ended in payload.Aggregates.EndedImports)
            store.EndedImports.Add(ended);
        return Decide(Accept(payload, mark));
    }

    private TransferDecision Accept(TransferPayload payload, UInt128 mark)
    {
        if (payload.IsChecked && !IsSourceChecked)
            Ownership = Ownership with { HasCheckedSource = true };
        Serve(payload.Batch);
        return new TransferDecision(payload.Batch.Id, null, mark);
    }
}
