using System.Globalization;
using System.Text;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Backups.Stores;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Ownership;

/// <summary>Gives an actor system a simulated folder for its member names. The test kit uses it.</summary>
/// <param name="names">The content of the files, by their names.</param>
/// <param name="listSnapshotIds">Returns the persistence ids in the snapshot store.</param>
internal sealed class MemberNameSetup(Dictionary<string, string> names, Func<IEnumerable<string>> listSnapshotIds) : Setup
{
    public Dictionary<string, string> Names => names;

    public IEnumerable<string> SnapshotIds => listSnapshotIds();
}

/// <summary>
/// Names a node whose members move between folders. The name is kept in the journal's folder, with one file for each group or region, so
/// an empty folder is always a new member. A folder that has data from before the setting keeps the name under which that is stored.
/// </summary>
internal sealed class MemberNameStore(ExtendedActorSystem system) : IExtension
{
    private const string Subfolder = "member-names";
    private const string MarkSuffix = ":mark";

    // All empty folders of one process get the same name.
    private readonly string _newName =
        string.Create(CultureInfo.InvariantCulture, $"node-{RandomSource.For(system, "member-name").NextULong() >> 16:x12}");

    /// <summary>Fills in the name, unless the settings have one or need none. It waits for the disk.</summary>
    /// <exception cref="ConfigurationException">The folder cannot be used, or the name of its data is unclear.</exception>
    public static GroupSettings Complete(ExtendedActorSystem system, GroupSettings settings, bool isRegion)
    {
        if (settings.NodeName.Length > 0 || FollowModes.Of(system.Settings.Config, settings) != FollowMode.Moves)
            return settings;
        var store = PerSystem.Get(system, static system => new MemberNameStore(system));
        return settings with { NodeName = store.Find(settings, new RestoreTarget(settings.Name, isRegion)) };
    }

    /// <summary>Returns the members of a group or region that have a high-water mark; see <see cref="JournalIds"/>.</summary>
    public static List<string> NamesIn(IReadOnlyList<string> snapshotIds, RestoreTarget owner, string storageName)
    {
        var own = snapshotIds.Where(static id => id.EndsWith(MarkSuffix, StringComparison.Ordinal))
            .Select(static id => id[..^MarkSuffix.Length].Split(':'))
            .Where(parts => parts is ["smr", var group, _, _, ..] && IsOfOwner(group))
            .Select(static parts => string.Join(':', parts[2..^1])).ToList();

        // Groups that share a storage write their own marks late.
        var shared = $"smr:=marks:{storageName}:";
        var sharing = snapshotIds.Where(id => id.StartsWith(shared, StringComparison.Ordinal)).Select(id => id[shared.Length..]);
        return [.. (own.Count > 0 ? own : sharing).Distinct().Order(StringComparer.Ordinal)];

        bool IsOfOwner(string group) => owner.IsRegion
            ? group.Split('.') is [var region, [_, ..] number] && region == owner.Name && number.All(char.IsAsciiDigit)
            : group == owner.Name;
    }

    /// <summary>Returns an empty name if the node has no folder. It is then a proxy, or fails its validation.</summary>
    private string Find(GroupSettings settings, RestoreTarget owner)
    {
        var file = owner.Name + (owner.IsRegion ? ".region" : ".group");
        if (system.Settings.Setup.Get<MemberNameSetup>() is { HasValue: true, Value: var simulated })
            return simulated.Names[file] = simulated.Names.GetValueOrDefault(file) ?? Choose([.. simulated.SnapshotIds], settings, owner);
        if (!FollowValidator.HasOwnSnapshotStore(system.Settings.Config, settings))
            return "";

        // Where Akka.Persistence has not been used yet, its defaults are not in the configuration.
        Persistence.Persistence.Instance.Apply(system);
        var instances = PluginInstances.Declare(system, settings);
        if (FolderOf(instances.JournalPluginId) is not { } folder || FolderOf(instances.SnapshotPluginId) is null)
            return "";
        try
        {
            var files = new FolderStore(Path.Combine(folder, Subfolder));
            if (files.List(file).Contains(file))
                return Read(files, file, owner);
            using var snapshots = EmbeddedFolder.TryOpen(system, instances.SnapshotPluginId);
            var ids = snapshots?.ListSnapshotIds("smr:").GetAwaiter().GetResult()
                ?? throw new IOException("The snapshot store is corrupt, so the name of its member is unknown.");
            var name = Encoding.UTF8.GetBytes(Choose(ids, settings, owner));
            files.Create(file, overwrite: false, stream => Write(stream, name), CancellationToken.None).GetAwaiter().GetResult();
            return Read(files, file, owner);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException(
                $"Cannot read or store the member name of the {owner} in \"{folder}\": {failure.Message} Give each node a writable folder "
                + "of its own, or set akka.smr.node-name.",
                failure);
        }
    }

    private static Task Write(Stream stream, byte[] name)
    {
        stream.Write(name);
        return Task.CompletedTask;
    }

    private static string Read(FolderStore files, string file, RestoreTarget owner)
    {
        var name = File.ReadAllText(files.LocationOf(file)).Trim();
        return GroupSettingsValidator.IsMemberName(name) ? name : throw new ConfigurationException(
            $"\"{files.LocationOf(file)}\" has no valid member name for the {owner}. Delete that file: the name is then taken from the "
            + "folder's data.");
    }

    private string Choose(IReadOnlyList<string> snapshotIds, GroupSettings settings, RestoreTarget owner)
    {
        var byAddress = MemberList.NameOf(system.Provider.DefaultAddress);
        return NamesIn(snapshotIds, owner, settings.StorageName) switch
        {
            [] => _newName,
            [var only] => only,
            var several when several.Contains(byAddress) => byAddress,
            var several => throw new ConfigurationException(
                $"This node's folder has data of several members of the {owner}: {string.Join(", ", several)}. Set akka.smr.node-name to "
                + "the one that this node runs."),
        };
    }

    private string? FolderOf(string plugin) => new[] { $"{plugin}.folder", "akka.persistence.log.folder" }
        .Select(key => system.Settings.Config.GetString(key, "")).Where(static path => !string.IsNullOrWhiteSpace(path))
        .Select(static path => Path.GetFullPath(ValueText.ExpandHome(path))).FirstOrDefault();
}
