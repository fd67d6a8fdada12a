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

    private const string Key = $"akka.persistence.journal.simulated.{FollowModes.SharedKey}";

    /// <summary>The server that new nodes reach.</summary>
    public DatabaseServer Primary { get; private set; } = new(Timeline: 1, new DiskRows(), new DiskRows());

    public DiskRows Journal => Primary.Journal;

    public DiskRows Snapshots => Primary.Snapshots;

    /// <summary>Connects a new node's disk if its settings ask for that.</summary>
    public void Connect(SimulatedDisk disk, Config config)
    {
        if (config.GetBoolean(Key))
            Connect(disk);
    }

    /// <summary>Lets a node reach the primary, or another server. Its calls that are under way go there too.</summary>
    public void Connect(SimulatedDisk disk, DatabaseServer? server = null)
    {
        disk.Server = server ?? Primary;
        disk.Journal.Rows = disk.Server.Journal;
        disk.Snapshots.Rows = disk.Server.Snapshots;
    }

    /// <summary>
    /// Makes a standby the primary, on the timeline after its own. The former one stays writable for the nodes that are connected to it.
    /// </summary>
    /// <param name="standby">A <see cref="DatabaseServer.Copy"/>. It lacks all that was committed since.</param>
    public void Promote(DatabaseServer standby) => Primary = standby with { Timeline = standby.Timeline + 1 };
}

/// <summary>One server of a <see cref="SharedDatabase"/>.</summary>
internal sealed record DatabaseServer(long Timeline, DiskRows Journal, DiskRows Snapshots)
{
    /// <summary>The lag that the server reports of its standby; null if it has none.</summary>
    public TimeSpan? StandbyLag { get; set; }

    /// <summary>The point to which the server was restored; null if it was a standby.</summary>
    public string? RestoreTarget { get; init; }

    /// <summary>Returns a standby that has all commits so far, and gets no further ones.</summary>
    public DatabaseServer Copy() => this with { Journal = Journal.Copy(), Snapshots = Snapshots.Copy(), RestoreTarget = null };
}
