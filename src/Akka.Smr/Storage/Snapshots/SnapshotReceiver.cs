using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// Receives one snapshot at a time. <see cref="SnapshotTransfer"/> decides which chunks to accept. This class stores them as they arrive
/// and acknowledges each once it is stored; the last one after the manifest is stored. Matching chunks are accepted from any sender, so a
/// new leader can continue its predecessor's transfer. If the store fails, the received data is discarded and the transfer restarts after a
/// delay.
/// </summary>
internal sealed class SnapshotReceiver(
    GroupId group,
    Identity self,
    IActorRef replica,
    Func<SnapshotName, SnapshotWriter> newWriter,
    long maxWaitingBytes,
    Action<string> scheduleRetry)
{
    private readonly SnapshotTransfer _transfer = new();
    private readonly Queue<Waiting> _waiting = [];
    private SnapshotMeta? _expected;
    private SnapshotWriter? _writer;
    private long _waitingBytes;
    private long _stored;
    private bool _isComplete;

    /// <summary>The snapshot that is being received or was received last; null if it was abandoned.</summary>
    public SnapshotMeta? Expected => _expected;

    /// <summary>Starts to receive a snapshot. If the same snapshot is already expected or complete, its data is kept.</summary>
    public void Expect(SnapshotMeta snapshot)
    {
        if (_expected is { } former && former.Transfer == snapshot.Transfer && former.Group == snapshot.Group)
        {
            _expected = snapshot;
            if (_isComplete)
                replica.Tell(new SnapshotStagedHere(snapshot.Transfer));
            return;
        }

        Forget();
        _expected = snapshot;
        Begin();
    }

    /// <summary>Stops expecting a snapshot. A complete snapshot stays stored until the replica requests its deletion.</summary>
    public void Forget()
    {
        Drop();
        _expected = null;
    }

    /// <summary>Restarts the transfer from the first byte, after the retry delay.</summary>
    public void Resume()
    {
        if (_expected is not null && _writer is null)
            Begin();
    }

    /// <summary>Handles a chunk. Drops chunks for another group, recipient or transfer, and chunks that do not fit in the buffer.</summary>
    public void OnChunk(SnapshotChunk chunk, IActorRef peer)
    {
        // An empty buffer takes any chunk. The sender's settings may make its chunks larger than this node's whole buffer.
        if (chunk.Group != group || chunk.To != self || (_waitingBytes > 0 && _waitingBytes + chunk.Bytes.Length > maxWaitingBytes))
            return;
        var verdict = _transfer.Take(chunk.Transfer, chunk.Offset, chunk.Bytes.Span);
        switch (verdict)
        {
            case ChunkVerdict.Write:
            case ChunkVerdict.Complete:
                _waiting.Enqueue(new Waiting(chunk, peer));
                _waitingBytes += chunk.Bytes.Length;
                WriteNext(null);
                break;
            case ChunkVerdict.Duplicate:
            case ChunkVerdict.Gap:
                Acknowledge(chunk, peer, verdict == ChunkVerdict.Gap);
                break;
            case ChunkVerdict.Damaged:
                Fail("the received bytes do not match the announced snapshot");
                Acknowledge(chunk, peer, isGap: true);
                break;
            default:
                break;
        }
    }

    private void Begin()
    {
        _transfer.Expect(_expected!);
        _writer = newWriter(SnapshotName.Of(_expected!));
        _writer.Begin(WriteNext);
    }

    private void WriteNext(string? failure)
    {
        if (failure is not null)
            Fail(failure);
        else if (_writer is not { IsReady: true } writer || _isComplete)
            return;
        else if (_waiting.TryPeek(out var next))
            writer.Write(next.Chunk.Bytes, OnWritten);
        else if (_transfer.IsComplete)
            Finish(null);
    }

    private void OnWritten(string? failure)
    {
        if (failure is not null)
        {
            Fail(failure);
            return;
        }

        var (chunk, peer) = _waiting.Dequeue();
        _waitingBytes -= chunk.Bytes.Length;
        if (_transfer.IsComplete && _waiting.Count == 0)
        {
            Finish(new Waiting(chunk, peer));
            return;
        }

        _stored += chunk.Bytes.Length;
        Acknowledge(chunk, peer, isGap: false);
        WriteNext(null);
    }

    private void Finish(Waiting? last) => _writer!.Finish(_expected!, failure =>
    {
        if (failure is not null)
        {
            Fail(failure);
            return;
        }

        _isComplete = true;
        _stored = _expected!.Length;
        replica.Tell(new SnapshotStagedHere(_expected.Transfer));
        if (last is { } waiting)
            Acknowledge(waiting.Chunk, waiting.Peer, isGap: false);
    });

    private void Fail(string reason)
    {
        Drop();
        scheduleRetry(reason);
    }

    private void Drop()
    {
        if (!_isComplete)
            _writer?.Discard();
        _writer = null;
        _transfer.Forget();
        _waiting.Clear();
        (_waitingBytes, _stored, _isComplete) = (0, 0, false);
    }

    private void Acknowledge(SnapshotChunk chunk, IActorRef peer, bool isGap) =>
        peer.Tell(new SnapshotChunkReceived(group, self, chunk.From, chunk.Transfer, _stored, isGap));

    private readonly record struct Waiting(SnapshotChunk Chunk, IActorRef Peer);
}
