namespace Akka.Smr.Runtime.Heaps;

/// <summary>
/// Estimates the serialized size of a user's state between two measurements. It assumes that the input, which is commands or events,
/// keeps adding as much for each byte as it did before. A state that is updated in place therefore does not seem to grow.
/// </summary>
/// <param name="Measured">The size at the last measurement.</param>
[ExtensionApi]
internal readonly record struct SizeEstimate(long Measured)
{
    private const long MinIntervalBytes = 1 << 10;
    private const long MaxIdleIntervalBytes = 64 << 10;

    /// <summary>The input since the last measurement.</summary>
    public long Unmeasured { get; private init; }

    /// <summary>The size now. It is at most twice the measured one, because a single large change says little about the next.</summary>
    public long Bytes => Measured + (PastInput == 0 ? 0 : (long)Math.Min(Measured, (double)Unmeasured * PastGrowth / PastInput));

    /// <summary>
    /// True if another measurement is worth its cost, which thus stays proportional to the input or the growth. The intervals of a
    /// small state become longer while it does not grow.
    /// </summary>
    public bool IsDue => Math.Max(Unmeasured, Bytes - Measured)
        >= Math.Max(Measured / 2, Math.Clamp(2 * (PastInput - (4 * PastGrowth)), MinIntervalBytes, MaxIdleIntervalBytes));

    // The input and the growth between the last measurements.
    private long PastInput { get; init; }

    private long PastGrowth { get; init; }

    public SizeEstimate After(long input) => this with { Unmeasured = Unmeasured + input };

    /// <summary>Returns the estimate after a measurement.</summary>
    public SizeEstimate With(long bytes)
    {
        // An interval that is much shorter than the previous one says little by itself.
        var (pastInput, pastGrowth) = Unmeasured < PastInput / 2 ? (PastInput / 2, PastGrowth / 2) : (0, 0);
        return new SizeEstimate(bytes) { PastInput = pastInput + Unmeasured, PastGrowth = pastGrowth + Math.Max(0, bytes - Measured) };
    }
}
