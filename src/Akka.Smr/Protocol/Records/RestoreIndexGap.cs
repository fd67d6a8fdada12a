namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The indexes that a restored group never has. Its log goes on far above that of the old group, so that no session, read or offset of the one
/// is ever taken for the other's (hazard 72).
/// </summary>
/// <param name="After">The last index that was restored; zero for a group that never was.</param>
/// <param name="UpTo">Where the new log begins.</param>
internal readonly record struct RestoreIndexGap(long After, long UpTo)
{
    private const int GapBits = 32;

    /// <summary>Where the log of a group begins that is founded from a backup: the old one would need four billion commands to come there.</summary>
    public static long BeginningBehind(long last) => ((last >> GapBits) + 2) << GapBits;

    public bool Contains(long index) => index > After && index <= UpTo;
}
