using Akka.Configuration;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.TestKit.Storage;

/// <summary>
/// The tables of a database that the nodes of a world share. A node's disk is then its connection: it keeps its own latency and faults, and
/// a stall holds its writes back, so that they land late.
/// </summary>
internal sealed class SharedDatabase
{
    /// <summary>The settings of a node that uses the database.</summary>
    public const string Settings = $"{Key} = on";

    /// <summary>Further settings with which the slots can use only Akka.Persistence's calls, and check every reply.</summary>
    public const string WithoutWriter = $"{PluginsOnlyKey} = on";

    public const string PluginsOnlyKey = "akka.persistence.journal.simulated.simulated-plugins-only";

    private const string Key = $"akka.persistence.journal.simulated.{FollowModes.SharedKey}";

    public DiskRows Journal { get; } = new();

    public DiskRows Snapshots { get; } = new();

    /// <summary>Connects a new node's disk if its settings ask for that.</summary>
    public void Connect(SimulatedDisk disk, Config config)
    {
        if (!config.GetBoolean(Key))
            return;
        disk.Journal.Rows = Journal;
        disk.Snapshots.Rows = Snapshots;
    }
}
