using Akka.Actor;
using Akka.Configuration;

namespace Akka.Smr.Model.Settings;

/// <summary>Refuses the combinations with <c>follow-cluster</c> that cannot be made safe, and names the alternative.</summary>
internal static class FollowValidator
{
    private const string Key = "follow-cluster";

    /// <summary>Validates the completed settings of a node that may run replicas.</summary>
    public static void Check(ExtendedActorSystem system, GroupSettings settings, ValidationErrors errors)
    {
        if (!settings.FollowCluster)
            return;
        var config = system.Settings.Config;
        errors.Require(
            settings.FollowMode != FollowMode.None, Key, "on",
            $"the journal {FollowModes.JournalOf(config, settings)} does not support it: use Akka.Persistence.Sql on PostgreSQL, or the "
            + "embedded journal, or turn it off and give the nodes lasting names and storage");

        // A region lists the members of its groups itself, and checks its own size.
        if (settings.Region.Length == 0)
        {
            errors.Require(
                settings.Members.Count == 0 && settings.BootstrapExpect > 0, Key, "on",
                "it needs a size instead of a member list: remove members, and set bootstrap-expect to the number of members");
        }

        errors.Require(
            settings.CommitQuorum == 0, "commit-quorum", settings.CommitQuorum,
            $"with {Key}, nodes are replaced by majorities: set it to 0, or turn {Key} off");
        errors.Require(
            settings.ExternalOrder is null, Key, "on", "validators have fixed names and keys: turn it off for this group");
        errors.Require(
            config.GetString("akka.smr.site.name", "") is null or "", Key, "on",
            "sites list their nodes by name and address: turn it off, or remove akka.smr.site and use backups instead of a standby");
        if (settings.FollowMode == FollowMode.Moves)
            CheckFolders(config, settings, errors);
        if (settings.FollowMode == FollowMode.Slots)
            CheckSlots(config, settings, errors);
    }

    /// <summary>Returns true if a group's snapshot store is in a folder of this node, or on its simulated disk.</summary>
    public static bool HasOwnSnapshotStore(Config config, GroupSettings settings)
    {
        var type = config.GetString($"{StoreOf(config, settings)}.class", "") ?? "";
        return type.StartsWith("Akka.Persistence.Log.", StringComparison.Ordinal)
            || type.StartsWith("Akka.Smr.TestKit.", StringComparison.Ordinal);
    }

    private static string StoreOf(Config config, GroupSettings settings) => settings.SnapshotPluginId.Length > 0
        ? settings.SnapshotPluginId
        : config.GetString("akka.persistence.snapshot-store.plugin", "akka.persistence.no-snapshot-store");

    private static void CheckSlots(Config config, GroupSettings settings, ValidationErrors errors)
    {
        var store = StoreOf(config, settings);
        var isSimulated = config.GetString($"{store}.class", "")?.StartsWith("Akka.Smr.TestKit.", StringComparison.Ordinal) == true;
        errors.Require(
            isSimulated || FollowModes.MayUsePostgreSql(config, store), "snapshot-plugin-id", store,
            "a node that takes over a slot needs the member's snapshots: use the snapshot store of Akka.Persistence.Sql, in the journal's "
            + "database");
        errors.Require(
            settings.Lease is null, "lease.duration", settings.Lease?.Duration,
            "a node whose slot was taken over could answer from its lease: set it to 0 s, or use the embedded journal");
        errors.Require(
            settings.Tables.Folder.Length == 0, "tables.folder", settings.Tables.Folder,
            "a node that takes over a slot would lack these files: remove the key, or use the embedded journal");
    }

    private static void CheckFolders(Config config, GroupSettings settings, ValidationErrors errors)
    {
        var section = settings.Region.Length > 0 ? $"akka.smr.regions.{settings.Region}.group" : $"akka.smr.groups.{settings.Name}";
        errors.Require(
            settings.Backup.MarkerDirectory.Length > 0, Key, "on",
            $"empty folders cannot tell a first start from a total loss: set {section}.backup.directory (BackupDirectory in Akka.Hosting) "
            + "or akka.smr.backup.directory to a directory or URL that all nodes share, and that outlives them");
        errors.Require(
            HasOwnSnapshotStore(config, settings), Key, "on",
            $"a member's snapshots must move with its journal: set {section}.snapshot-plugin-id = "
            + "\"akka.persistence.snapshot-store.files\"");
    }
}
