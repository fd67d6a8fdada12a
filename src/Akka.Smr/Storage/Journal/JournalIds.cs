using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// The persistence ids of a replica, built from group name, member name and storage id. A group name has no colon, although a member name
/// may have one, and the storage id is random. So no two replicas share a persistence id, even in one database.
/// </summary>
internal static class JournalIds
{
    /// <summary>The persistence id of the storage id record.</summary>
    public static string Identity(GroupSettings settings) => $"smr:{settings.Name}:{settings.NodeName}";

    /// <summary>The persistence id of the Raft records.</summary>
    public static string Records(GroupSettings settings, StorageId storage) => $"{Identity(settings)}:{storage}";

    /// <summary>The persistence id of the high-water mark, in the snapshot store.</summary>
    public static string Mark(GroupSettings settings, StorageId storage) => $"{Records(settings, storage)}:mark";

    /// <summary>The persistence id of the progress of an unfinished scrub, in the snapshot store.</summary>
    public static string Scrub(GroupSettings settings, StorageId storage) => $"{Records(settings, storage)}:scrub";

    /// <summary>The persistence id of the storage's owners, in the snapshot store. It cannot collide with a member name.</summary>
    public static string Owners(GroupSettings settings) => $"smr:{settings.Name}:=names";

    /// <summary>The persistence id of the copy of the storage id, in the snapshot store. It cannot collide with a group name.</summary>
    public static string IdentityCopy(GroupSettings settings) => $"smr:=id:{settings.Name}:{settings.NodeName}";

    /// <summary>The persistence id of the refusal of a copy, in the snapshot store.</summary>
    public static string Refusal(GroupSettings settings, StorageId storage) => $"{Records(settings, storage)}:copy";

    /// <summary>
    /// The persistence id of the storage ids that are being erased, in the snapshot store. It cannot collide with a group name.
    /// </summary>
    public static string Erasing(GroupSettings settings) => $"smr:=erasing:{settings.Name}:{settings.NodeName}";

    /// <summary>
    /// The persistence id of a member's high-water marks for all groups of a shared storage, in the snapshot store. It cannot collide with
    /// a group name.
    /// </summary>
    public static string SharedMarks(GroupSettings settings) => $"smr:=marks:{settings.StorageName}:{settings.NodeName}";

    /// <summary>The persistence id of the role of a node's site, in the snapshot store. It cannot collide with a group name.</summary>
    public static string SiteRole(string node) => $"smr:=site:{node}";

    /// <summary>The persistence id of the copy of that role in a group's snapshot store.</summary>
    public static string SiteRoleCopy(GroupSettings settings) =>
        $"smr:=site-copy:{(settings.StorageName.Length > 0 ? settings.StorageName : settings.Name)}:{settings.NodeName}";
}
