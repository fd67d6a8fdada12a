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

    /// <summary>Returns the part of an epoch that no recovery changes.</summary>
    public static long RestoreCount(long epoch) => epoch % Restores;

    /// <summary>Returns true for the epoch of a group that a recovery has founded.</summary>
    public static bool IsRecovered(long epoch) => epoch >= Restores;

    /// <summary>Returns the epoch of a group that is restored from a backup of this epoch. It is never zero.</summary>
    public static long AfterRestore(long epoch) => (RestoreCount(epoch) % (Restores - 1)) + 1;

    /// <summary>Returns the epoch of a successor, given the highest epoch that any survivor knows, and one that it must exceed.</summary>
    public static long AfterRecovery(long epoch, DateTimeOffset now, long above = 0) =>
        (Math.Max((Math.Max(epoch, above) / Restores) + 1, now.ToUnixTimeMilliseconds()) * Restores) + RestoreCount(epoch);

    /// <summary>Returns true if a recovery has replaced the other group with this one.</summary>
    public static bool Succeeds(this GroupId group, GroupId other) =>
        group.Id == other.Id && group.Epoch > other.Epoch && IsRecovered(group.Epoch);
}
