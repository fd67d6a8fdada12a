using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The rules for <see cref="GroupId.Epoch"/>. Its last three digits count restores from a backup, each of which also chooses a new id. The
/// digits before them are the time of the last recovery in milliseconds, which keeps the id. So two recoveries of one group found different
/// successors even if they know nothing of each other, and the later one replaces the earlier.
/// </summary>
internal static class GroupEpochs
{
    private const long Restores = 1000;

    // A prime. It is small, so that a later recovery with a correct clock still gets a higher epoch.
    private const ulong MaxStepMilliseconds = 4093;

    /// <summary>Returns the part of an epoch that no recovery changes.</summary>
    public static long RestoreCount(long epoch) => epoch % Restores;

    /// <summary>Returns true for the epoch of a group that a recovery has founded.</summary>
    public static bool IsRecovered(long epoch) => epoch >= Restores;

    /// <summary>Returns the epoch of a group that is restored from a backup of this epoch. It is never zero.</summary>
    public static long AfterRestore(long epoch) => (RestoreCount(epoch) % (Restores - 1)) + 1;

    /// <summary>Returns the epoch of a successor, given the highest epoch that any survivor knows, and one that it must exceed.</summary>
    /// <remarks>
    /// A clock that is behind those epochs cannot distinguish two recoveries. Their <paramref name="round"/>, which is a hash of their
    /// survivors, does that instead.
    /// </remarks>
    public static long AfterRecovery(long epoch, DateTimeOffset now, long above = 0, ulong round = 0)
    {
        var (last, time) = (Math.Max(epoch, above) / Restores, now.ToUnixTimeMilliseconds());
        return ((time > last ? time : last + 1 + (long)(round % MaxStepMilliseconds)) * Restores) + RestoreCount(epoch);
    }

    /// <summary>Returns the highest epoch that a recovery with a correct clock can have chosen before a time.</summary>
    public static long Before(DateTimeOffset time) => (time.ToUnixTimeMilliseconds() * Restores) - 1;

    /// <summary>Returns true if a recovery has replaced the other group with this one.</summary>
    public static bool Succeeds(this GroupId group, GroupId other) =>
        group.Id == other.Id && group.Epoch > other.Epoch && IsRecovered(group.Epoch);
}
