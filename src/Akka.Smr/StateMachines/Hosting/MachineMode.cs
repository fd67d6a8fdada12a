using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines.Snapshots;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>The mode of a <see cref="MachineHost"/>, with the data that exists only in that mode.</summary>
/// <remarks>
/// A host starts <see cref="Running"/>. A snapshot to install leads from any mode but <see cref="Failed"/> to <see cref="Restoring"/>, or,
/// if it is the empty snapshot of a new group, to <see cref="Running"/> or <see cref="AwaitingBackup"/>. A rollback that needs a stored
/// snapshot also leads to <see cref="Restoring"/>. All waiting modes end in <see cref="Running"/>.
/// </remarks>
internal closed record MachineMode
{
    /// <summary>True if messages that need the state are queued.</summary>
    public bool QueuesMessages =>
        this is Restoring or OpeningTables or AwaitingPlatformCheck
            or AwaitingSnapshot or AwaitingEvents or AwaitingCheckpoint or AwaitingWorker;

    /// <summary>The state is complete. Entries are applied and queries are answered.</summary>
    public sealed record Running : MachineMode;

    /// <summary>A snapshot is being read from the store. Messages that need the state are queued.</summary>
    /// <param name="Restorer">The reader of that snapshot.</param>
    public sealed record Restoring(SnapshotRestorer Restorer) : MachineMode;

    /// <summary>The table file is being opened, or copied from another member. Messages that need the state are queued.</summary>
    /// <param name="Marker">The snapshot that refers to the file.</param>
    public sealed record OpeningTables(SnapshotMeta Marker) : MachineMode;

    /// <summary>A batch is suspended, and messages that need the state are queued, until a snapshot has read the state.</summary>
    public sealed record AwaitingSnapshot : MachineMode;

    /// <summary>A batch is suspended, and messages that need the state are queued, until a window of events is stored.</summary>
    public sealed record AwaitingEvents : MachineMode;

    /// <summary>Two overlays are full. A batch is suspended, and messages that need the state are queued, until one is written.</summary>
    public sealed record AwaitingCheckpoint : MachineMode;

    /// <summary>A batch is suspended, and messages that need the state are queued, until a worker has computed its result.</summary>
    public sealed record AwaitingWorker : MachineMode;

    /// <summary>A batch is suspended, and all other messages are deferred, until <see cref="PlatformChecked"/> arrives.</summary>
    /// <param name="Deferred">Those messages.</param>
    public sealed record AwaitingPlatformCheck(List<object> Deferred) : MachineMode;

    /// <summary>The state arrives through the log, in parts of a backup. Queries and snapshots are refused.</summary>
    /// <param name="Received">The parts so far.</param>
    public sealed record AwaitingBackup(MemoryStream Received) : MachineMode;

    /// <summary>A result has contradicted the log. Entries are ignored and requests refused until a snapshot is installed.</summary>
    public sealed record Diverged : MachineMode;

    /// <summary>The state is unusable and all messages are ignored. This mode is final.</summary>
    public sealed record Failed : MachineMode;
}
