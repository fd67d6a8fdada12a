using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Extensibility;

/// <summary>
/// Applies the rules of group settings to a region: <c>akka.smr.regions.NAME</c> falls back to <c>akka.smr.region</c>, and its
/// <c>group</c> to <c>akka.smr.group</c>. The region's package supplies the reference configuration, and reads its own keys.
/// </summary>
[ExtensionApi]
internal static class RegionSections
{
    private const string Defaults = "akka.smr.region";

    // A region determines the members and bootstrap mode of its groups itself.
    private static readonly string[] NotForGroups =
        ["members", "bootstrap", "bootstrap-expect", "role", "restore-from", "restore-at", "state-machine"];

    /// <summary>Checks the keys of all regions. Returns one region's section, the settings of its groups, and what to restore.</summary>
    public static (SettingsReader Section, GroupSettings Groups, string RestoreFrom, DateTimeOffset? RestoreAt) Read(
        string name, Config config, Config reference)
    {
        var whole = config.SafeWithFallback(reference).SafeWithFallback(SmrSettings.Reference);
        CheckKeys(whole, reference);

        // The region's own section, if there is one, overrides the defaults for all regions.
        var path = $"akka.smr.regions.\"{name}\"";
        var defaults = whole.GetConfig(Defaults);
        var section = whole.HasPath(path) ? whole.GetConfig(path).SafeWithFallback(defaults) : defaults;
        var where = $"akka.smr.regions.{name}";
        var reader = new SettingsReader(section, where);
        var group = new SettingsReader(section.GetConfig("group").SafeWithFallback(whole.GetConfig("akka.smr.group")), $"{where}.group");
        var groups = GroupSettingsParser.Read(name, whole.GetString("akka.smr.node-name", ""), group, section.GetConfig("group"));

        // The file in the defaults of groups also applies to regions. An empty key in the region's own section overrides it.
        var ownFile = reader.FilePath("restore-from");
        var restoreFrom = ownFile.Length > 0 || whole.HasPath($"{path}.restore-from") ? ownFile : groups.RestoreFrom;
        var (index, ownTime) = reader.IndexOrTime("restore-at");
        if (index != 0)
            throw new ConfigurationException($"{where}.restore-at = {index}: a region needs a time, as in: \"{Timestamps.Example}\".");
        var time = ownTime ?? (whole.HasPath($"{path}.restore-at") ? null : groups.RestoreAtTime);
        return (reader, OfRegion(groups) with { HasParsedRestoreFrom = restoreFrom.Length > 0 }, restoreFrom, time);
    }

    /// <summary>Fills in the settings of a region's groups that depend on the node. A region may have its own <c>zone-role</c>.</summary>
    public static GroupSettings Complete(ExtendedActorSystem system, GroupSettings groups, string zoneRole, out string zone)
    {
        zone = groups.Zone.Length > 0 ? groups.Zone : NodeZone.Of(system, zoneRole == NodeZone.DefaultRolePrefix ? null : zoneRole);
        groups = MemberNameStore.Complete(system, groups, isRegion: true);
        return NodeSettingsResolver.Complete(system, groups with { Zone = zone }, hostsReplica: true);
    }

    /// <inheritdoc cref="MemoryDefaults.ForShards" />
    public static GroupSettings FitToMemory(ActorSystem system, GroupSettings groups) =>
        TableMemory.Of(system).Defaults?.ForShards(groups) ?? groups;

    /// <inheritdoc cref="MemoryDefaults.Scaled" />
    public static long ScaledToMemory(ActorSystem system, long limit) => TableMemory.Of(system).Scaled(limit);

    /// <summary>Throws a <see cref="ConfigurationException"/> that names every invalid key of a region's groups.</summary>
    public static void CheckGroups(string name, GroupSettings groups) =>
        GroupSettingsValidator.Check(groups, $"akka.smr.regions.{name}.group");

    /// <summary>Throws a <see cref="ConfigurationException"/> if a region's section or this node's entry is misspelled.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="name">The region's name.</param>
    /// <param name="members">The listed nodes; null if the region neither lists nor expects any.</param>
    /// <param name="node">This node's name; null if it only sends requests.</param>
    public static void CheckSpelling(ExtendedActorSystem system, string name, IReadOnlyList<MemberAddress>? members, string? node)
    {
        var errors = new ValidationErrors($"akka.smr.regions.{name}");
        if (members is null && SettingsWarnings.SectionInOtherCase(system.Settings.Config, "akka.smr.regions", name) is { } other)
            errors.Require(false, "members", "[]", other);

        // An unlisted node counts as one that joins later, so the region would wait forever for the misspelled one.
        if (members is not null && node is not null && MemberList.Misspelling(members, node, system.Provider.DefaultAddress) is { } cause)
            errors.Require(false, "members", string.Join(", ", members.Select(static member => member.Name)), cause);
        errors.Throw();
    }

    /// <summary>Logs the warnings about a region's section, or about the defaults of all regions if the name is null.</summary>
    public static void LogWarnings(ActorSystem system, string? name, Config reference)
    {
        var path = name is null ? Defaults : $"akka.smr.regions.{name}";
        SettingsWarnings.Log(system, path, reference.GetValue(Defaults));
        SettingsWarnings.Log(system, $"{path}.group", SmrSettings.Reference.GetValue("akka.smr.group"));
    }

    /// <summary>Clears the settings inherited from akka.smr.group that do not apply to the groups of a region.</summary>
    private static GroupSettings OfRegion(GroupSettings group) => group with
    {
        Members = [],
        Bootstrap = BootstrapMode.New,
        BootstrapExpect = 0,
        Role = "",
        StateMachine = "",
        RestoreFrom = "",
        RestoreAt = 0,
        RestoreAtTime = null,
        Effects = group.Effects with { Actor = "" },
    };

    private static void CheckKeys(Config whole, Config reference)
    {
        var known = reference.GetValue(Defaults);
        var groups = SmrSettings.Reference.GetValue("akka.smr.group");
        CheckKeys(whole.GetValue(Defaults), known, groups, Defaults);
        var regions = whole.GetValue("akka.smr.regions");
        if (!regions.IsObject())
            throw new ConfigurationException("akka.smr.regions must be a section, as in: akka.smr.regions { }.");
        foreach (var (name, region) in regions.GetObject().Items)
            CheckKeys(region, known, groups, $"akka.smr.regions.{name}");
    }

    private static void CheckKeys(HoconValue written, HoconValue known, HoconValue knownOfGroups, string path)
    {
        KnownKeys.Check(written, known, path, except: "group");
        if (written.GetChildObject("group") is not { } group)
            return;
        foreach (var key in NotForGroups)
        {
            if (group.IsObject() && group.GetObject().Items.ContainsKey(key))
                throw new ConfigurationException(
                    $"{path}.group.{key} is not a valid setting: a region configures the members, bootstrap and state machine of its "
                    + $"groups itself. Remove the key."
                    + (key is "restore-from" or "restore-at" ? $" To restore the region, set {path}.{key}." : ""));
        }

        KnownKeys.Check(group, knownOfGroups, $"{path}.group");
    }
}
