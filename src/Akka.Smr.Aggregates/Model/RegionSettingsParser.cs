using Akka.Configuration;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Aggregates.Model;

/// <summary>Parses the HOCON section of one region.</summary>
internal static class RegionSettingsParser
{
    /// <summary>Reads <c>akka.smr.regions.NAME</c>, falling back to <c>akka.smr.region</c>.</summary>
    public static RegionSettings Read(string name, Config config)
    {
        RegionSettingsValidator.CheckName(name);
        var (reader, group, restoreFrom, restoreAt) = RegionSections.Read(name, config, RegionSettings.Reference);
        return new RegionSettings
        {
            Name = name,
            Members = reader.Members("members"),
            ExpectNodes = reader.Count("expect-nodes"),
            RestoreFrom = restoreFrom,
            RestoreAtTime = restoreAt,
            RestorePurged = reader.Switch("restore-purged"),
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
            PastStates = reader.Time("past-states"),
            MaxPastStateBytes = reader.LongBytes("max-past-state-bytes"),
            Growth = Growth(reader.Section("growth")),
            HasExplicitSplitBytes = SplitBytes(reader.Section("growth")) is not null,
            Transactions = Transactions(reader.Section("transactions")),
            Group = group,
        };
    }

    private static GrowthSettings Growth(SettingsReader reader) => new()
    {
        WeighInterval = reader.Time("weigh-interval"),
        SplitAboveBytes = SplitBytes(reader) ?? GrowthSettings.DefaultSplitBytes,
        SplitAboveCommands = reader.Count("split-above-commands"),
        MergeAfter = reader.Time("merge-after"),
        MinShards = reader.Count("min-shards"),
        MaxShards = reader.Count("max-shards"),
    };

    private static long? SplitBytes(SettingsReader reader) =>
        reader.IsAuto("split-above-bytes") ? null : reader.LongBytes("split-above-bytes");

    private static TransactionSettings Transactions(SettingsReader reader) =>
        new() { LockTimeout = reader.Time("lock-timeout"), CommitWait = reader.Time("commit-wait") };
}
