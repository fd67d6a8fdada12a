using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;

namespace Akka.Smr.Aggregates.Handovers;

/// <summary>
/// Decides the next request to the source or target shard of a handover. It holds no state that the shards lack, so an instance may stop at
/// any step, another may start, and several may run at once. Every request is idempotent.
/// </summary>
/// <remarks>
/// Slices move in batches of about one chunk, so commands wait for only a few writes however large the shard is. The first batch has no
/// slices. It transfers the names of ended sessions, which may be many, and verifies that the target accepts the source's payloads.
/// A source on disk sends a batch in pages. Each acknowledgement names the next page, so a new instance continues where the last stopped.
/// </remarks>
/// <param name="handover">The handover.</param>
/// <param name="chunkBytes">The number of payload bytes that fit in one command.</param>
internal sealed class HandoverProtocol(RegionHandover handover, int chunkBytes)
{
    private const int MaxSlicesPerBatch = 32;

    private HandoverProgress _open = new(null, []);
    private UInt128 _sessionMark;
    private int _slices;
    private bool _isClosing;

    // The position of the open batch's current page; null for the first.
    private string? _after;

    // The size of the open batch's pages of keys, and the position after them.
    private (long Bytes, string? End) _keys;

    /// <summary>
    /// The next request and its shard. The first one rejects a batch that never exists, which verifies that the target can write before any
    /// slice is taken out of service.
    /// </summary>
    public (int Shard, object Request) Next { get; private set; } =
        (handover.To, new RejectTransferBatch(new TransferBatchId(handover.Number, 0), ""));

    /// <summary>True once a slice has moved.</summary>
    public bool HasMoved { get; private set; }

    /// <summary>The reason why the last batch was rejected; null if it was accepted.</summary>
    public string? Refusal { get; private set; }

    /// <summary>The result to report to the coordinator; null until the handover is closed.</summary>
    public HandoverCompleted? Outcome { get; private set; }

    /// <summary>Starts no further batch; an open batch is still completed. Must not be called while a request is in flight.</summary>
    public void Close()
    {
        _isClosing = true;
        if (Next.Request is AdvanceHandover or RejectTransferBatch { Batch.Index: 0 })
            AdvanceSource((Next.Request as AdvanceHandover)?.LastDecision);
    }

    /// <summary>Handles the reply to <see cref="Next"/>.</summary>
    public void OnReply(object? reply)
    {
        switch (reply)
        {
            case HandoverProgress { Open: null } finished:
                Outcome = new HandoverCompleted(handover.Number, finished.Slices);
                break;
            case HandoverProgress open:
                (_open, _after, _keys) = (open, null, default);
                Read(0);
                break;
            case TransferChunk chunk:
                Forward(chunk, chunk.Length);
                break;
            case TransferPage page:
                Forward(page, SizeOfPages(page.Chunk));
                break;
            case ForkedTransfer forked:
                Forward(forked, forked.IsPage ? SizeOfPages(forked.Chunk) : forked.Chunk.Length);
                break;
            case KeyTransfer keys:
                _keys.Bytes += keys.Chunk.Bytes.Length;
                Next = (handover.To, keys);
                break;
            case TransferAck { Decision: null } missing:
                _after = missing.After ?? _after;
                _keys.End = Next.Request is KeyTransfer ? _after : _keys.End;
                Read(missing.Bytes);
                break;
            case TransferAck { Decision: { } decision } when decision.Batch == _open.Open:
                OnReply(decision);
                break;
            default:
                // No batch is open, or the open one is not the batch known here.
                AdvanceSource(null);
                break;
        }
    }

    /// <summary>
    /// Handles an exception that the shard threw for <see cref="Next"/>. Slices that cannot be serialized or deserialized stay in the
    /// source shard.
    /// </summary>
    public void Fail(string reason)
    {
        if (Next.Request is ReadTransferChunk or TransferChunk or TransferPage or ForkedTransfer or KeyTransfer)
            Next = (handover.To, new RejectTransferBatch(_open.Open!.Value, reason));
    }

    // A batch of several pages counts as at least twice the intended size.
    private long SizeOfPages(TransferChunk last) =>
        last.Length + (string.IsNullOrEmpty(_after) || _after == _keys.End ? 0 : 2L * chunkBytes);

    /// <summary>Passes a chunk on to the target, and sizes the next batch from the size of this one.</summary>
    private void Forward(object chunk, long batchBytes)
    {
        batchBytes += _keys.Bytes;
        _slices = (int)Math.Clamp(
            (long)_open.Slices.Count * chunkBytes / batchBytes, 1, Math.Min(MaxSlicesPerBatch, (2 * _open.Slices.Count) + 1));
        Next = (handover.To, chunk);
    }

    private void OnReply(TransferDecision decision)
    {
        Refusal = decision.Refusal;
        _sessionMark = decision.SessionMark == 0 ? _sessionMark : decision.SessionMark;
        if (Refusal is null)
            HasMoved |= _open.Slices.Count > 0;
        else if (_open.Slices.Count > 0)
            _isClosing = true;
        else
            _slices = 0; // Retrying an empty batch blocks no command, and a new shard may be about to reach the source's version.
        AdvanceSource(decision);
    }

    private void AdvanceSource(TransferDecision? decision) =>
        Next = (handover.From, new AdvanceHandover(handover, decision, _isClosing ? null : _slices));

    private void Read(int offset) =>
        Next = (handover.From, new ReadTransferChunk(_open.Open!.Value, _sessionMark, offset, chunkBytes) { After = _after });
}
