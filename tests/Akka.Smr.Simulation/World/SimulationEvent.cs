namespace Akka.Smr.Simulation.World;

/// <summary>The kinds of event in a simulation.</summary>
internal enum SimulationEventKind : byte
{
    /// <summary>A replica's deadline.</summary>
    Timer,

    /// <summary>An envelope reaches a node.</summary>
    Message,

    /// <summary>A snapshot chunk, or its acknowledgement, reaches a node.</summary>
    Chunk,

    /// <summary>The disk has flushed the record in flight.</summary>
    Flushed,

    /// <summary>The process learns of the flush.</summary>
    FlushReported,

    /// <summary>The process learns that its write failed.</summary>
    FlushFailed,

    /// <summary>The watchdog notices that a write takes too long.</summary>
    WatchdogDue,

    /// <summary>A stall of the disk ends.</summary>
    StallEnded,

    /// <summary>The state machine processes its next work item.</summary>
    MachineWork,

    /// <summary>A snapshot's bytes are durable.</summary>
    SnapshotWritten,

    /// <summary>The retry timer of a snapshot transfer fires.</summary>
    TransferTick,

    /// <summary>A node gets a hint about a peer.</summary>
    Hint,

    /// <summary>A process starts.</summary>
    Restart,

    /// <summary>A paused process resumes.</summary>
    Resume,

    /// <summary>A client's request reaches a node.</summary>
    Request,

    /// <summary>A node's answer reaches a client.</summary>
    Answer,

    /// <summary>A client's timeout or backoff delay ends.</summary>
    ClientTimer,

    /// <summary>A suspended client resumes.</summary>
    ClientWakes,

    /// <summary>The schedule's next action starts.</summary>
    Act,

    /// <summary>A temporary fault ends.</summary>
    ActEnds,
}

/// <summary>A scheduled event.</summary>
/// <param name="At">The due time, in ticks of simulated time.</param>
/// <param name="Kind">The kind of event.</param>
/// <param name="Target">The node, client or action that it concerns.</param>
/// <param name="Incarnation">The process incarnation that it is for. Events of an earlier incarnation are ignored.</param>
/// <param name="Number">A record's number, a peer, or whatever the kind needs.</param>
/// <param name="Body">The message, if there is one.</param>
internal readonly record struct SimulationEvent(long At, SimulationEventKind Kind, int Target, long Incarnation, long Number, object? Body);
