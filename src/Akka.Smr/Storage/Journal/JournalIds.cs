using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// The persistence ids of a replica: group, member and disk. A group's name has no colon, while a member's may have one; a disk's name is
/// drawn by chance. So no two replicas share an id, even in one database.
/// </summary>
internal static class JournalIds
{
    /// <summary>Where the name of the disk stands.</summary>
    public static string Identity(GroupSettings settings) => $"smr:{settings.Name}:{settings.NodeName}";

    /// <summary>Where the records stand.</summary>
    public static string Records(GroupSettings settings, StorageId storage) => $"{Identity(settings)}:{storage}";

    /// <summary>Where the high-water mark stands, in the snapshot store.</summary>
    public static string Mark(GroupSettings settings, StorageId storage) => $"{Records(settings, storage)}:mark";

    /// <summary>Where the names of disks stand that are being erased, in the snapshot store. No group has such a name.</summary>
    public static string Erasing(GroupSettings settings) => $"smr:=erasing:{settings.Name}:{settings.NodeName}";

    /// <summary>Where a member's marks of all groups of a storage stand, in the snapshot store. No group has such a name.</summary>
    public static string Board(GroupSettings settings) => $"smr:=marks:{settings.StorageName}:{settings.NodeName}";
}
