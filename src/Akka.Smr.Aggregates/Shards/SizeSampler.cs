using Akka.Smr.Runtime.Heaps;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Selects small aggregates to be measured before their events call for it, because one small event may create a large state. It takes a
/// sample of the changes, and all of them while such states are found.
/// </summary>
internal sealed class SizeSampler
{
    // A prime, so that the sample reaches each step of a repeated sequence of commands.
    private const int Interval = 31;
    private const int ChangesAfterFinding = 16_384;
    private const int SmallBytes = 4 << 10;

    private int _skipped;
    private int _changesToMeasure;

    /// <summary>Counts a change, and returns true if its aggregate is to be measured.</summary>
    public bool Selects(SizeEstimate size)
    {
        if (size.Bytes > SmallBytes || (_changesToMeasure == 0 && ++_skipped < Interval))
            return false;
        _skipped = 0;
        _changesToMeasure = Math.Max(0, _changesToMeasure - 1);
        return true;
    }

    public void OnMeasured(SizeEstimate expected, long bytes)
    {
        if (expected.Bytes <= SmallBytes && bytes > expected.Measured + expected.Unmeasured + SmallBytes)
            _changesToMeasure = ChangesAfterFinding;
    }
}
