namespace Akka.Smr.TestKit;

/// <summary>The kinds of fault that the nemesis of a <see cref="SimulatedCluster"/> may inject.</summary>
[Flags]
public enum Troubles
{
    /// <summary>No faults.</summary>
    None = 0,

    /// <summary>Processes are killed, one or all at once, and restarted. Some shut down gracefully.</summary>
    Kills = 1,

    /// <summary>Machines lose power, and with it their unflushed writes.</summary>
    PowerCuts = 1 << 1,

    /// <summary>Processes are suspended for a while, as in a long garbage collection.</summary>
    Pauses = 1 << 2,

    /// <summary>Nodes are partitioned from the others, in one or both directions.</summary>
    Partitions = 1 << 3,

    /// <summary>Packets are lost or delayed, connections are reset, and messages are duplicated.</summary>
    BadNetwork = 1 << 4,

    /// <summary>Disks stall or are full, and reads and writes fail.</summary>
    BadDisks = 1 << 5,

    /// <summary>Disks are lost permanently, one at a time, and their nodes rejoin.</summary>
    LostDisks = 1 << 6,

    /// <summary>Wall clocks jump, and clocks run fast or slow.</summary>
    Clocks = 1 << 7,

    /// <summary>Leadership transfers and snapshots are requested at random moments, and so are splits and merges of regions.</summary>
    Operators = 1 << 8,

    /// <summary>
    /// The <see cref="SimulatedClusterSettings.Releases"/> are deployed and rolled back, with all <see cref="SimulatedRestarts"/>.
    /// </summary>
    Deployments = 1 << 9,

    /// <summary>All kinds of fault except <see cref="Corruption"/>.</summary>
    All = (1 << 10) - 1,

    /// <summary>
    /// Stored records and snapshots are corrupted while their node is down, one node of at least three at a time. No operator acts. Name it
    /// explicitly: neither <see cref="All"/> nor a complement such as <c>~Kills</c> includes it. It is not available for regions.
    /// </summary>
    Corruption = 1 << 10,
}
