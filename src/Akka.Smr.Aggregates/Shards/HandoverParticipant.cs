using System.Buffers;
using System.Collections.Immutable;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>The shard's side of the handover protocol: tracks which slices the shard serves, and sends and receives slices.</summary>
/// <remarks>
/// No slice is ever served by two shards or lost. The source takes a batch's slices out of service and keeps their data. The target accepts
/// or rejects the batch permanently, at one entry of its log. The source drops the slices or resumes serving them only on the decision
/// about that same batch. Any message may be duplicated or arbitrarily delayed.
/// </remarks>
internal sealed class HandoverParticipant(StateMachineApi shard, ApplyContext apply, AggregateStore store, AggregateRecordCodec codec, ShardOptions options)
{
    // The last payload read, as a single chunk. It is a local cache and not part of the replicated state.
    private (TransferChunk Whole, UInt128 Mark)? _packed;

    public SliceOwnership Holdings { get; private set; } = SliceOwnership.Untouched;

    private SessionTable Sessions => shard.Sessions;

    public void Restore(SliceOwnership holdings) => (Holdings, _packed) = (holdings, null);

    public bool Serves(int slice) => ShardOf(slice) == options.Number;

    /// <summary>Returns the shard that serves a slice, as far as is known here; zero for none.</summary>
    public int ShardOf(int slice) => Holdings.Gone.TryGetValue(slice, out var taker) ? taker
        : Slices.FirstShardOf(slice, options.FirstShards) == options.Number || Holdings.Come.ContainsKey(slice) ? options.Number
        : 0;

    public SlicePast PastOf(int slice) => Holdings.Come.TryGetValue(slice, out var past) ? past : SlicePast.None;

    public HandoverProgress Give(AdvanceHandover order)
    {
        var (number, _, to, slices) = order.What;
        if (Holdings.Leaving is { } open && open.Id == order.Heard?.Leg)
            End(open, isTaken: order.Heard.Refusal is null);

        if (number > Holdings.Closed && Holdings.Leaving is null)
        {
            if (order.Next is { } most && slices.Any(Serves))
                Halt(new TransferBatchId(number, apply.Index), to, [.. slices.Where(Serves).Take(most)]);
            else
                Holdings = Holdings with { Closed = number };
        }

        return Holdings.Leaving is { } leg && leg.Id.Handover == number
            ? new HandoverProgress(leg.Id, [.. leg.Slices.Keys])
            : new HandoverProgress(null, [.. slices.Where(slice => ShardOf(slice) == to)]);
    }

    public TransferChunk? Read(ReadCargo question)
    {
        if (Holdings.Leaving is not { } leg || leg.Id != question.Leg)
            return null;
        if (_packed?.Mark != question.Mark)
            _packed = (Pack(leg, question.Mark), question.Mark);
        var whole = _packed.Value.Whole;
        var offset = Math.Min(question.Offset, whole.Length);
        return whole with { Offset = offset, Bytes = whole.Bytes.Slice(offset, Math.Min(question.MostBytes, whole.Length - offset)) };
    }

    public TransferAck Take(TransferChunk piece)
    {
        if (IsDecided(piece.Leg))
            return new TransferAck(0, Holdings.Decided);

        // The payload includes the batch, so a different batch has a different hash.
        var pieces = Holdings.Arriving is [var first, ..] && first.Hash == piece.Hash ? Holdings.Arriving : [];
        var had = pieces is [.., var last] ? last.Offset + last.Bytes.Length : 0;
        if (piece.Offset != had)
            return new TransferAck(had, null);
        if (had + piece.Bytes.Length >= piece.Length)
            return Decide(Unpack(pieces.Add(piece)));
        Holdings = Holdings with { Arriving = pieces.Add(piece) };
        return new TransferAck(had + piece.Bytes.Length, null);
    }

    public TransferAck Refuse(RefuseLeg order) => IsDecided(order.Leg) ? new TransferAck(0, Holdings.Decided) : Decide(new TransferDecision(order.Leg, order.Why, 0));

    private bool IsDecided(TransferBatchId leg) => Holdings.Decided is { } last && !last.Leg.IsBefore(leg);

    private TransferAck Decide(TransferDecision verdict)
    {
        Holdings = Holdings with { Arriving = [], Decided = verdict };
        return new TransferAck(0, verdict);
    }

    /// <summary>
    /// Takes slices out of service. Replies to their pending effects are ignored from now on: the shard that serves them next retries the
    /// effects with the same idempotency keys.
    /// </summary>
    private void Halt(TransferBatchId id, int to, int[] slices)
    {
        var now = apply.ClusterTime.Ticks;
        var timers = shard.Timers.Where(timer => Goes(timer.Command)).ToList();
        var calls = shard.Effects.Where(call => Goes(call.Message)).ToList();
        var prefix = IdempotencyKeys.PrefixOf(shard.Group);
        var leg = new TransferBatch(
            id,
            to,
            slices.ToImmutableSortedDictionary(static slice => slice, slice => UntilNow(PastOf(slice))),
            [.. timers.Select(timer => new SuspendedTimer(timer.Key, Math.Max(0, timer.DueTicks - now), timer.IntervalTicks, timer.Command))],
            [.. calls.Select(call => AggregateEnvelopeCodec.KeepKey(call.Message, IdempotencyKeys.Of(prefix, call.Id)))]);
        timers.ForEach(timer => shard.CancelTimer(timer.Key));
        calls.ForEach(call => shard.RemoveEffect(call.Id));
        Holdings = Holdings with { Leaving = leg, Come = Holdings.Come.RemoveRange(slices), Gone = GoneTo(0, leg) };

        bool Goes(ReadOnlyMemory<byte> carrier) => AggregateEnvelopeCodec.SliceOf(carrier) is { } slice && slices.Contains(slice);

        SlicePast UntilNow(SlicePast past) =>
            new(past.Index + apply.Index, past.Ticks + now, [.. past.Trail, new FeedPlace(options.Number, shard.LastEvent)]);
    }

    /// <summary>Starts serving slices whose aggregates and sessions are stored here.</summary>
    private void Serve(TransferBatch leg)
    {
        foreach (var timer in leg.Timers)
            shard.ImportTimer(timer.Key, timer.Command, timer.LeftTicks, timer.IntervalTicks);
        foreach (var call in leg.Calls)
            shard.ImportEffect(call);
        Holdings = Holdings with
        {
            Come = Holdings.Come.SetItems(leg.Slices.Select(slice => KeyValuePair.Create(slice.Key, FromNow(slice.Value)))),
            Gone = Holdings.Gone.RemoveRange(leg.Slices.Keys),
        };

        SlicePast FromNow(SlicePast past) =>
            new(past.Index - apply.Index, past.Ticks - apply.ClusterTime.Ticks, [.. past.Trail.Where(place => place.Shard != options.Number && place.Offset > 0)]);
    }

    private void End(TransferBatch leg, bool isTaken)
    {
        (Holdings, _packed) = (Holdings with { Leaving = null }, null);
        if (!isTaken)
        {
            Serve(leg);
            return;
        }

        Holdings = Holdings with { Gone = GoneTo(leg.To, leg) };
        foreach (var slice in leg.Slices.Keys)
            store.Drop(slice);
        var serves = Serves;
        Sessions.Drop(name => !SessionNames.MayBeOf(name, serves));
    }

    private ImmutableSortedDictionary<int, int> GoneTo(int taker, TransferBatch leg) => Holdings.Gone.SetItems(leg.Slices.Keys.Select(slice => KeyValuePair.Create(slice, taker)));

    private TransferChunk Pack(TransferBatch leg, UInt128 mark)
    {
        var sessions = new ArrayBufferWriter<byte>();
        var goes = leg.Slices.ContainsKey;
        Sessions.Export(name => SessionNames.MayBeOf(name, goes), mark, sessions);
        var aggregates = new ShardPart([.. ShardParts.Of(store.View(leg.Slices.Keys), codec).SelectMany(static part => part.Aggregates)])
        {
            EndedImports = store.EndedImports.View(leg.Slices.Keys),
        };
        var bytes = new TransferPayload(apply.Version, leg, aggregates, sessions.WrittenMemory).Write();
        return new TransferChunk(leg.Id, TransferPayload.HashOf(bytes), bytes.Length, 0, bytes);
    }

    /// <summary>Applies a complete payload. Any defect in it is detected before the state changes.</summary>
    private TransferDecision Unpack(ImmutableList<TransferChunk> pieces)
    {
        var (id, bytes) = (pieces[0].Leg, new byte[pieces.Sum(static piece => piece.Bytes.Length)]);
        foreach (var piece in pieces)
            piece.Bytes.CopyTo(bytes.AsMemory(piece.Offset));
        if (TransferPayload.HashOf(bytes) != pieces[0].Hash)
            return new TransferDecision(id, "The aggregates were damaged on their way.", 0);
        var cargo = TransferPayload.Read(bytes);
        if (cargo.Version != apply.Version)
            return new TransferDecision(id, $"The aggregates are of version {cargo.Version}, and shard {options.Number} runs version {apply.Version}: update all nodes first.", 0);

        var mark = Sessions.Import(cargo.Sessions.Span, apply.ClusterTime.Ticks);
        foreach (var (aggregate, life) in cargo.Aggregates.Aggregates)
            store.Add(aggregate, life.ToArray());
        foreach (var ended in cargo.Aggregates.EndedImports)
            store.EndedImports.Add(ended);
        Serve(cargo.Leg);
        return new TransferDecision(id, null, mark);
    }
}
