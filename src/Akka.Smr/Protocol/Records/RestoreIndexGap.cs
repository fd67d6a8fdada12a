namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The range of indexes that a restored group skips. Its log continues far above that of the old group, so that a session, read or offset
/// of one group is never mistaken for the other's (<c>tests/HAZARDS.md</c>, 72).
/// </summary>
/// <param name="After">The last restored index; zero if the group was never restored.</param>
/// <param name="UpTo">The index at which the new log begins.</param>
internal readonly record struct RestoreIndexGap(long After, long UpTo)
{
    /// <summary>
    /// Proxies follow the leader with the highest term, so the terms of a new group continue at the next multiple of this.
    /// </summary>
    public const long TermGap = 1_000_000;

    private const int GapBits = 32;

    /// <summary>The term of the entry at <see cref="After"/>; zero for a gap in a feed, and after a restore by version 1.0.0.</summary>
    public long AfterTerm { get; init; }

    /// <summary>
    /// Returns the index at which the log of a restored group begins. The old group would need four billion commands to reach it.
    /// </summary>
    public static long StartIndexAfter(long last) => ((last >> GapBits) + 2) << GapBits;

    /// <summary>
    /// Returns the number at which a fork continues a counter, such as the log index. It is far above the last number that is known. It
    /// also depends on the clock, so that two forks from the same state do not use the same numbers. That must hold while the counter is
    /// ahead of the clock too, as it is for hours after two forks in a row.
    /// </summary>
    public static long StartAfter(long last, long utcMicroseconds) =>
        Math.Max(utcMicroseconds, StartIndexAfter(last) + (utcMicroseconds & ((1L << GapBits) - 1)));

    public bool Contains(long index) => index > After && index <= UpTo;
}
