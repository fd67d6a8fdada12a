using System.Runtime.InteropServices;

namespace Akka.Smr.Raft.Sessions;

/// <summary>
/// The outcomes of a session's commands whose replies were evicted. Holds one byte for each sequence number from the low-water mark to the
/// highest evicted one, which is at most one window.
/// </summary>
internal sealed class EvictedOutcomes
{
    // The last element is never NotRun. Elements up to the low-water mark are obsolete, but are removed only when they are as many as the
    // rest, so that each element is moved at most once.
    private readonly List<CommandOutcome> _outcomes = [];
    private long _first;

    public bool IsEmpty => _outcomes.Count == 0;

    /// <summary>
    /// The outcome of a command above the low-water mark, or <see cref="CommandOutcome.NotRun"/> if its reply was not evicted.
    /// </summary>
    public CommandOutcome this[long sequence] =>
        sequence - _first < _outcomes.Count ? _outcomes[(int)(sequence - _first)] : CommandOutcome.NotRun;

    /// <summary>Returns all outcomes above the low-water mark, in sequence order.</summary>
    public ReadOnlySpan<byte> Above(long lowWater) =>
        MemoryMarshal.Cast<CommandOutcome, byte>(CollectionsMarshal.AsSpan(_outcomes)[CountObsolete(lowWater)..]);

    public void Add(long sequence, CommandOutcome outcome, long lowWater)
    {
        if (_outcomes.Count == 0)
            _first = lowWater + 1;
        var offset = checked((int)(sequence - _first));
        _outcomes.EnsureCapacity(offset + 1);
        while (_outcomes.Count <= offset)
            _outcomes.Add(CommandOutcome.NotRun);
        _outcomes[offset] = outcome;
    }

    /// <summary>Discards the outcomes at or below the mark, which are never requested again.</summary>
    public void RaiseLowWater(long to)
    {
        var obsolete = CountObsolete(to);
        if (2 * obsolete < _outcomes.Count)
            return;
        _outcomes.RemoveRange(0, obsolete);
        _first += obsolete;
    }

    private int CountObsolete(long lowWater) => (int)Math.Min(lowWater + 1 - _first, _outcomes.Count);
}
