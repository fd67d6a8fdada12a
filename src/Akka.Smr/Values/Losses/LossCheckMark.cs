using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Values.Losses;

/// <summary>
/// Records in a group's id that its state has been checked for serialization loss from the start. Such an id is a GUID of version 8,
/// whereas release 1.0.0 creates version 4. Every member knows the id, it never changes, and 1.0.0 treats it as opaque.
/// </summary>
internal static class LossCheckMark
{
    private const int CheckedVersion = 8;

    /// <summary>Returns true if the id has the mark.</summary>
    public static bool IsChecked(GroupId group) => group.Id.Version == CheckedVersion;

    /// <summary>Returns the id for a new group, given a random GUID.</summary>
    public static Guid Mark(Guid random, bool isChecked)
    {
        if (!isChecked)
            return random;
        var bytes = random.ToByteArray(bigEndian: true);
        bytes[6] = (byte)((bytes[6] & 0x0F) | (CheckedVersion << 4));
        return new Guid(bytes, bigEndian: true);
    }

    /// <summary>Returns the id for a group that continues the state of <paramref name="old"/>, given a random GUID.</summary>
    public static Guid Inherit(Guid random, GroupId old) => Mark(random, IsChecked(old));
}
