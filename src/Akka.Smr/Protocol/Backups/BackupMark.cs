using System.Security.Cryptography;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// Records in the id of a restored group which backup it came from. Every member and standby knows the id, a recovery keeps it, and earlier
/// releases treat it as opaque. In big-endian order, bytes 12 to 15 are the start of the backup's id. Bytes 9 to 11 are a checksum of the
/// other bytes, which tells such an id from one that is entirely random.
/// </summary>
internal static class BackupMark
{
    private const int Digits = 8;
    private const int ChecksumAt = 9;
    private const int BackupAt = 12;

    /// <summary>Returns the id for a group that is restored from a backup, given a random GUID.</summary>
    public static Guid Apply(Guid random, string backupId)
    {
        var bytes = random.ToByteArray(bigEndian: true);
        Convert.FromHexString(backupId.AsSpan(0, Digits)).CopyTo(bytes, BackupAt);
        ChecksumOf(bytes).CopyTo(bytes, ChecksumAt);
        return new Guid(bytes, bigEndian: true);
    }

    /// <summary>Returns the start of the backup's id; null if the group was not restored, or by a release before 1.2.0.</summary>
    public static string? Of(GroupId group)
    {
        var bytes = group.Id.ToByteArray(bigEndian: true);
        return GroupEpochs.RestoreCount(group.Epoch) > 0 && bytes.AsSpan(ChecksumAt..BackupAt).SequenceEqual(ChecksumOf(bytes))
            ? Convert.ToHexStringLower(bytes.AsSpan(BackupAt))
            : null;
    }

    /// <summary>
    /// Returns true if a group may have been restored from a file, and null if the file cannot be read or lacks the group. Without the
    /// mark, only the epoch can be compared, which each restore advances by one.
    /// </summary>
    public static bool? MayBeSource(string file, DateTimeOffset? time, string name, GroupId group)
    {
        try
        {
            var point = RestorePoint.Peek(file, time);
            var epoch = GroupEpochs.AfterRestore(point.File.Group(name).Header.Snapshot.Group.Epoch);
            return GroupEpochs.RestoreCount(group.Epoch) == epoch && point.Id.StartsWith(Of(group) ?? "", StringComparison.Ordinal);
        }
        catch (Exception unreadable) when (IsUnreadable(unreadable))
        {
            return null;
        }
    }

    /// <summary>Opens a backup; null if it cannot be read.</summary>
    public static RestorePoint? TryOpen(string file, DateTimeOffset? time)
    {
        try
        {
            return RestorePoint.Peek(file, time);
        }
        catch (Exception unreadable) when (IsUnreadable(unreadable))
        {
            return null;
        }
    }

    private static bool IsUnreadable(Exception failure) =>
        failure is IOException or UnauthorizedAccessException or InvalidDataException or ArgumentException;

    private static byte[] ChecksumOf(byte[] id)
    {
        byte[] others = [.. id.AsSpan(0, ChecksumAt), .. id.AsSpan(BackupAt)];
        return SHA256.HashData(others)[..(BackupAt - ChecksumAt)];
    }
}
