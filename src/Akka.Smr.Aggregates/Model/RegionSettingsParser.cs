using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Aggregates.Model;

/// <summary>Parses the HOCON section of one region.</summary>
internal static class RegionSettingsParser
{
    private const string Defaults = "akka.smr.region";
    private const int LegacyAwakeAggregates = 1000;

    // A region determines the members and bootstrap mode of its groups itself.
    private static readonly string[] NotForGroups =
        ["members", "bootstrap", "bootstrap-expect", "role", "restore-from", "restore-at", "state-machine"];

    /// <summary>Reads <c>akka.smr.regions.NAME</c>, falling back to <c>akka.smr.region</c>.</summary>
    public static RegionSettings Read(string name, Config config)
    {
        RegionSettingsValidator.CheckName(name);
        var whole = ByteOrderMark.Over(ByteOrderMark.Over(config, RegionSettings.Reference), SmrSettings.Reference);
        CheckKeys(whole);

        // The region's own section, if there is one, overrides the defaults for all regions.
        var path = $"akka.smr.regions.\"{name}\"";
        var defaults = whole.GetConfig(Defaults);
        var section = whole.HasPath(path) ? whole.GetConfig(path).SafeWithFallback(defaults) : defaults;
        var where = $"akka.smr.regions.{name}";
        var isLegacy = SmrSettings.HasLegacyDefaults(whole);
        var reader = new SettingsReader(section, where) { IsLenient = isLegacy };
        var group = new SettingsReader(section.GetConfig("group").SafeWithFallback(whole.GetConfig("akka.smr.group")), $"{where}.group")
        {
            IsLenient = isLegacy,
        };
        var groups = GroupSettingsParser.Read(name, whole.GetString("akka.smr.node-name", ""), group, section.GetConfig("group"));

        // The file in the defaults of groups also applies to regions. An empty key in the region's own section overrides it.
        var ownFile = reader.FilePath("restore-from");
        var restoreFrom = ownFile.Length > 0 || whole.HasPath($"{path}.restore-from") ? ownFile : groups.RestoreFrom;
        var settings = new RegionSettings
        {
            Name = name,
            Members = reader.Members("members"),
            ExpectNodes = reader.Count("expect-nodes"),
            RestoreFrom = restoreFrom,
            History = reader.Text("history"),
            Role = reader.Text("role"),
            Zone = reader.Text("zone"),
            ZoneRole = reader.Text("zone-role"),
            LeaderZone = reader.Text("leader-zone"),
            Shards = reader.Count("shards"),
            Replicas = reader.Count("replicas"),
            MovesAtOnce = reader.Count("moves-at-once"),
            BeaconInterval = reader.Time("beacon-interval"),
            AwayAfter = reader.Time("away-after"),
            ReplaceAfter = reader.Time("replace-after"),
            EraseAfter = reader.Time("erase-after"),
            AwakeAggregates = reader.Count("awake-aggregates"),
            State = reader.Choice<AggregateStorage>("state"),
            Growth = Growth(reader.Section("growth")),
            Transactions = Transactions(reader.Section("transactions")),
            Group = OfRegion(groups) with { HasParsedRestoreFrom = restoreFrom.Length > 0 },
        };
        return isLegacy ? WithLegacyDefaults(settings) : settings;
    }

    /// <summary>Replaces the automatic values with the defaults of version 1.0.0; see <see cref="SmrSettings.LegacyDefaults"/>.</summary>
    public static RegionSettings WithLegacyDefaults(RegionSettings settings) => settings with
    {
        HasLegacyShards = true,
        AwakeAggregates = settings.AwakeAggregates == 0 ? LegacyAwakeAggregates : settings.AwakeAggregates,
        BootstrapsWithCommands = true,
        Group = RegionRetention.WithGroupDefaults(settings.Group),
    };

    private static GrowthSettings Growth(SettingsReader reader) => new()
    {
        WeighInterval = reader.Time("weigh-interval"),
        SplitAboveBytes = reader.LongBytes("split-above-bytes"),
        SplitAboveCommands = reader.Count("split-above-commands"),
        MergeAfter = reader.Time("merge-after"),
        MinShards = reader.Count("min-shards"),
        MaxShards = reader.Count("max-shards"),
    };

    private static TransactionSettings Transactions(SettingsReader reader) =>
        new() { LockTimeout = reader.Time("lock-timeout"), CommitWait = reader.Time("commit-wait") };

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
        Effects = group.Effects with { Actor = "" },
    };

    private static void CheckKeys(Config whole)
    {
        var known = RegionSettings.Reference.GetValue(Defaults);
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
                    + (key == "restore-from" ? $" To restore the region, set {path}.restore-from." : ""));
        }

        KnownKeys.Check(group, knownOfGroups, $"{path}.group");
    }
}
