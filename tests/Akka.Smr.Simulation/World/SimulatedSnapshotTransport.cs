using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Simulation.Checkers;

namespace Akka.Smr.Simulation.World;

/// <summary>A snapshot chunk in flight.</summary>
internal sealed record Chunk(TransferId Transfer, long Offset, ReadOnlyMemory<byte> Bytes);

/// <summary>Acknowledges how much of a transfer has been received.</summary>
internal sealed record ChunkAcknowledgement(TransferId Transfer, long Received, bool IsGap);

/// <summary>
/// Transfers snapshots between nodes in chunks, separately from the Raft messages: any number outgoing, one incoming. The core's sender and
/// receiver make all decisions; this class only supplies the bytes and the clock.
/// </summary>
internal sealed class SimulatedSnapshotTransport(SimulatedNode node, SimulatedGroup group)
{
    private const int ChunkBytes = 48;
    private const int WindowChunks = 3;
    private const int MaxRetries = 12;
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(60);

    private readonly List<Sending> _sendings = [];
    private readonly SnapshotTransfer _receiving = new();
    private byte[] _staged = [];
    private Identity _from;

    private TimeSpan Now => TimeSpan.FromTicks(group.Now);

    /// <summary>The process has ended: what was being sent or received is gone.</summary>
    public void Clear()
    {
        _sendings.Clear();
        _receiving.Forget();
        _from = Identity.None;
    }

    /// <summary>Executes a snapshot transfer effect.</summary>
    public void Handle(in Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.SendSnapshot:
                StartSending(effect.To, effect.Snapshot);
                break;
            case EffectKind.CancelSnapshot:
                var (to, transfer) = (effect.To, effect.Transfer);
                _sendings.RemoveAll(sending => sending.To == to && sending.Chunks.Transfer == transfer);
                break;
            case EffectKind.StageSnapshot:
                StartReceiving(effect.To, effect.Snapshot);
                break;
            default:
                throw new InvalidOperationException($"{effect.Kind} is no courier's business.");
        }
    }

    /// <summary>Handles a chunk, an acknowledgement, a retry timer or a completed write.</summary>
    public void OnEvent(in SimulationEvent simulationEvent)
    {
        switch (simulationEvent.Body)
        {
            case Chunk chunk:
                OnChunk((int)simulationEvent.Number, chunk);
                break;
            case ChunkAcknowledgement receipt:
                OnAcknowledgement((int)simulationEvent.Number, receipt);
                break;
            case Sending sending when _sendings.Contains(sending):
                OnRetryTimer(sending);
                break;
            case TransferId staged when _receiving is { IsComplete: true, Expected: { } expected } && expected.Transfer == staged:
                node.Disk.Keep(staged, _staged);
                node.Step(Input.SnapshotStaged(staged));
                break;
            default:
                break;
        }
    }

    private void StartSending(Identity to, SnapshotMeta meta)
    {
        var bytes = node.Disk.Find(meta.Transfer)
            ?? throw new RuleViolationException("Compaction", $"disk {node.Disk.Number} is to send {meta} and does not have it");
        _sendings.RemoveAll(other => other.To == to);
        var sending = new Sending(to, bytes, new SnapshotSending(meta.Transfer, ChunkBytes, WindowChunks, RetryAfter, Now));
        _sendings.Add(sending);

        // Simulates corruption that is detected when the snapshot is read.
        sending.IsDamaged = !group.IsHealed && new SplitMixRandom(group.Parameters.Seed).Fork(11).Fork(meta.Digest).Happens(100);
        if (!sending.IsDamaged)
            Pump(sending);
        ScheduleRetry(sending);
    }

    private void StartReceiving(Identity from, SnapshotMeta meta)
    {
        var isSame = _receiving.Expect(meta);
        if (isSame && _receiving.Received > 0 && _from != from)
            group.Coverage.Count(CoveragePoint.SnapshotCarriedAcrossLeaders);
        if (!isSame)
            _staged = new byte[meta.Length];
        _from = from;
        if (_receiving.IsComplete)
            ScheduleStaged(meta.Transfer);
    }

    private void OnChunk(int from, Chunk chunk)
    {
        var verdict = _receiving.Take(chunk.Transfer, chunk.Offset, chunk.Bytes.Span);
        if (verdict is ChunkVerdict.Write or ChunkVerdict.Complete)
            chunk.Bytes.CopyTo(_staged.AsMemory((int)chunk.Offset));
        if (verdict == ChunkVerdict.Damaged)
            throw new RuleViolationException(
                "SnapshotReplay", $"disk {node.Disk.Number} has received {chunk.Transfer} wrong, on wires that change nothing");
        if (verdict == ChunkVerdict.Foreign)
            return;
        group.Network.Send(
            SimulationEventKind.Chunk,
            node.Number,
            from,
            new ChunkAcknowledgement(chunk.Transfer, _receiving.Received, verdict == ChunkVerdict.Gap),
            group.Now);
        if (verdict == ChunkVerdict.Complete)
            ScheduleStaged(chunk.Transfer);
    }

    /// <summary>Chunks are durable a little after they came.</summary>
    private void ScheduleStaged(TransferId transfer) =>
        group.Events.Add(
            new SimulationEvent(
                group.Now + group.Parameters.MaxFlush, SimulationEventKind.Chunk, node.Number, node.Incarnation, 0, transfer));

    private void OnAcknowledgement(int from, ChunkAcknowledgement receipt)
    {
        var sending = _sendings.Find(other => other.To.Member.Value == from + 1 && other.Chunks.Transfer == receipt.Transfer);
        if (sending is null)
            return;
        sending.LastReported = receipt.Received;
        if (receipt.Received > sending.Chunks.Acknowledged)
            sending.Retries = 0;
        sending.Chunks.OnAcknowledged(receipt.Transfer, receipt.Received, receipt.IsGap, Now);
        if (sending.Chunks.IsDone)
            EndSending(sending, succeeded: true);
        else
            Pump(sending);
    }

    private void OnRetryTimer(Sending sending)
    {
        if (sending.IsDamaged)
        {
            group.Coverage.Count(CoveragePoint.SnapshotDamaged);
            node.Step(Input.SnapshotDamaged(sending.Chunks.Transfer));
            EndSending(sending, succeeded: false);
            return;
        }

        if (sending.Chunks.Deadline <= Now && ++sending.Retries > MaxRetries)
        {
            EndSending(sending, succeeded: false);
            return;
        }

        sending.Chunks.OnTick(Now, sending.LastReported);
        Pump(sending);
        ScheduleRetry(sending);
    }

    private void EndSending(Sending sending, bool succeeded)
    {
        _sendings.Remove(sending);
        node.Step(Input.SnapshotSendEnded(sending.To.Member, sending.Chunks.Transfer, succeeded));
    }

    private void Pump(Sending sending)
    {
        while (sending.Chunks.TryNext(out var offset, out var length))
        {
            var chunk = new Chunk(sending.Chunks.Transfer, offset, sending.Bytes.AsMemory((int)offset, length));
            group.Network.Send(SimulationEventKind.Chunk, node.Number, (int)sending.To.Member.Value - 1, chunk, group.Now);
        }
    }

    private void ScheduleRetry(Sending sending) =>
        group.Events.Add(
            new SimulationEvent(
                Math.Max(group.Now + 1, sending.Chunks.Deadline.Ticks),
                SimulationEventKind.TransferTick,
                node.Number,
                node.Incarnation,
                0,
                sending));

    private sealed class Sending(Identity to, byte[] bytes, SnapshotSending chunks)
    {
        public Identity To { get; } = to;

        public byte[] Bytes { get; } = bytes;

        public SnapshotSending Chunks { get; } = chunks;

        /// <summary>The offset that the receiver last reported. It decreases if the receiver starts over.</summary>
        public long? LastReported { get; set; }

        public int Retries { get; set; }

        public bool IsDamaged { get; set; }
    }
}
