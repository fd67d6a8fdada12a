using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Handovers;

/// <summary>
/// What to ask giver and taker next in a handover. It knows nothing that they don't: one may end at any step, another begin, and several go on at once. Every
/// question may be asked again.
/// </summary>
/// <remarks>
/// Slices go a few at a time, about as many as make one piece, so that commands wait for a few writes however large the shard is. The first leg has none: it
/// brings the names of ended sessions, which may be many, and shows whether the taker takes what the giver packs.
/// </remarks>
/// <param name="what">The handover.</param>
/// <param name="pieceBytes">How much of a cargo fits one command.</param>
internal sealed class HandoverProtocol(RegionHandover what, int pieceBytes)
{
    private const int MostSlices = 32;

    private HandoverProgress _open = new(null, []);
    private UInt128 _mark;
    private int _slices;
    private bool _isClosing;

    /// <summary>
    /// Whom to ask what. It begins by refusing a leg that there never is: nothing is taken out of service unless the taker has just been seen to write.
    /// </summary>
    public (int Shard, object Question) Next { get; private set; } = (what.To, new RefuseLeg(new TransferBatchId(what.Number, 0), ""));

    /// <summary>Whether a slice has gone.</summary>
    public bool HasMoved { get; private set; }

    /// <summary>Why the last leg did not go; null if it did.</summary>
    public string? Refusal { get; private set; }

    /// <summary>What the plan is told; null until the handover is closed.</summary>
    public HandedOver? Outcome { get; private set; }

    /// <summary>No further leg is to begin. One that is open is brought to its end. Not to be called while a question is out.</summary>
    public void Close()
    {
        _isClosing = true;
        if (Next.Question is AdvanceHandover or RefuseLeg { Leg.Index: 0 })
            TellGiver((Next.Question as AdvanceHandover)?.Heard);
    }

    /// <summary>Takes in the reply to <see cref="Next"/>.</summary>
    public void Hear(object? reply)
    {
        switch (reply)
        {
            case HandoverProgress { Open: null } over:
                Outcome = new HandedOver(what.Number, over.Slices);
                break;
            case HandoverProgress open:
                _open = open;
                Read(0);
                break;
            case TransferChunk piece:
                _slices = (int)Math.Clamp((long)_open.Slices.Count * pieceBytes / piece.Length, 1, Math.Min(MostSlices, (2 * _open.Slices.Count) + 1));
                Next = (what.To, piece);
                break;
            case TransferAck { Verdict: null } missing:
                Read(missing.Bytes);
                break;
            case TransferAck { Verdict: { } verdict } when verdict.Leg == _open.Open:
                Hear(verdict);
                break;
            default:
                // No leg is open, or not the one that is known here.
                TellGiver(null);
                break;
        }
    }

    /// <summary>The shard's handler has thrown at <see cref="Next"/>. What can't be packed or unpacked stays where it is.</summary>
    public void Fail(string why)
    {
        if (Next.Question is ReadCargo or TransferChunk)
            Next = (what.To, new RefuseLeg(_open.Open!.Value, why));
    }

    private void Hear(TransferDecision verdict)
    {
        Refusal = verdict.Refusal;
        _mark = verdict.Mark == 0 ? _mark : verdict.Mark;
        if (Refusal is null)
            HasMoved |= _open.Slices.Count > 0;
        else if (_open.Slices.Count > 0)
            _isClosing = true;
        else
            _slices = 0; // It costs nobody anything to try again, and a new shard may just be coming to the giver's version.
        TellGiver(verdict);
    }

    private void TellGiver(TransferDecision? heard) => Next = (what.From, new AdvanceHandover(what, heard, _isClosing ? null : _slices));

    private void Read(int offset) => Next = (what.From, new ReadCargo(_open.Open!.Value, _mark, offset, pieceBytes));
}
