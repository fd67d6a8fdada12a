using Akka.Actor;
using Akka.Configuration;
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
        var followMode = FollowModes.Of(system.Settings.Config, requested);
        return requested with
        {
            Members = members,
            NodeName = nodeName,
            FollowMode = followMode,
            Backup = requested.Backup with { MarkerDirectory = MarkerDirectoryOf(system.Settings.Config, requested, followMode) },
            Zone = requested.Zone.Length > 0 ? requested.Zone : NodeZone.Of(system),
            MaxCommandBytes = maxCommandBytes,
            ExemptMessages = requested.ExemptMessages is { } exempt ? exempt with { MaxBytes = LargestCommand(system, requested) } : null,
            Raft = requested.Raft with { MaxCommandBytes = FrameBudget.WithSession(maxCommandBytes, requested.Sessions) },
        };

        // In a list of bare addresses, each node supplies its own name.
        bool IsOwnNameless(MemberAddress entry) => entry.Address == own.ToString() && MemberList.IsNameless(entry);
    }

    /// <summary>A marker would only hinder a group that is meant to start empty after a loss, or that no backup has.</summary>
    private static string MarkerDirectoryOf(Config config, GroupSettings settings, FollowMode followMode)
    {
        // The groups of a region have no schedule of their own, and keep the directory that the region has found.
        var own = settings.Backup.MarkerDirectory.Length > 0 ? settings.Backup.MarkerDirectory : settings.Backup.Directory;
        var directory = own.Length > 0 ? own : ValueText.Trim(config.GetString("akka.smr.backup.directory", "") ?? "");
        if (directory.Length == 0 || followMode == FollowMode.Moves)
            return directory;
        var isSiteLease = settings.Name == config.GetString("akka.smr.site.lease.group", "");
        var isLeftOut = own.Length == 0 && config.GetStringList("akka.smr.backup.except", []).Contains(settings.Owner);
        return settings.AllowVolatileJournal || isSiteLease || isLeftOut ? "" : directory;
    }

    private static int LargestCommand(ExtendedActorSystem system, GroupSettings settings) =>
        FrameBudget.Of(system) is { } frame ? frame.LargestCommand(settings.Sessions) : LocalCommandBytes;
}
