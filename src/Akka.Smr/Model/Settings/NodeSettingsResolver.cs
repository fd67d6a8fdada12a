using Akka.Actor;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Model.Settings;

/// <summary>
/// Fills in the group settings that depend on the node: its name, address and zone, and the limits from its frame size.
/// </summary>
internal static class NodeSettingsResolver
{
    /// <summary>The maximum command size without remoting.</summary>
    private const int LocalCommandBytes = 1 << 20;

    /// <summary>Fills in unset values. Does not validate: invalid values pass through unchanged.</summary>
    public static GroupSettings Complete(ExtendedActorSystem system, GroupSettings requested, bool hostsReplica)
    {
        var own = system.Provider.DefaultAddress;
        IReadOnlyList<MemberAddress> members =
            [.. requested.Members.Select(member => member with { Address = NodeAddress.Normalize(member.Address) })];
        if (hostsReplica && members.Count == 0 && requested.BootstrapExpect == 0 && own.Host is null)
            members = [new MemberAddress(requested.NodeName.Length > 0 ? requested.NodeName : MemberList.NameOf(own), own.ToString())];
        if (requested.NodeName.Length > 0 && !members.Any(member => member.Name == requested.NodeName))
            members = [.. members.Select(member => IsOwnNameless(member) ? member with { Name = requested.NodeName } : member)];

        var nodeName = requested.NodeName.Length > 0
            ? requested.NodeName
            : members.FirstOrDefault(member => member.Address == own.ToString())?.Name ?? MemberList.NameOf(own);
        var maxCommandBytes = requested.MaxCommandBytes > 0 ? requested.MaxCommandBytes : LargestCommand(system, requested);
        return requested with
        {
            Members = members,
            NodeName = nodeName,
            FollowMode = FollowModes.Of(system.Settings.Config, requested),
            Backup = requested.FollowCluster ? WithMarkerDirectory(system, requested.Backup) : requested.Backup,
            Zone = requested.Zone.Length > 0 ? requested.Zone : NodeZone.Of(system),
            MaxCommandBytes = maxCommandBytes,
            ExemptMessages = requested.ExemptMessages is { } exempt ? exempt with { MaxBytes = LargestCommand(system, requested) } : null,
            Raft = requested.Raft with { MaxCommandBytes = FrameBudget.WithSession(maxCommandBytes, requested.Sessions) },
        };

        // In a list of bare addresses, each node supplies its own name.
        bool IsOwnNameless(MemberAddress entry) => entry.Address == own.ToString() && MemberList.IsNameless(entry);
    }

    // The groups of a region have no schedule of their own, and keep the directory that the region has found.
    private static BackupSettings WithMarkerDirectory(ActorSystem system, BackupSettings backup) => backup with
    {
        MarkerDirectory = backup.MarkerDirectory.Length > 0 ? backup.MarkerDirectory
            : backup.Directory.Length > 0 ? backup.Directory
            : ValueText.Trim(system.Settings.Config.GetString("akka.smr.backup.directory", "") ?? ""),
    };

    private static int LargestCommand(ExtendedActorSystem system, GroupSettings settings) =>
        FrameBudget.Of(system) is { } frame ? frame.LargestCommand(settings.Sessions) : LocalCommandBytes;
}
