using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Nemesis;

/// <summary>The kinds of action in a schedule.</summary>
internal enum SimulatorActionKind : byte
{
    /// <summary>A client starts an operation.</summary>
    Operate,

    /// <summary>A process dies, and starts again later.</summary>
    Crash,

    /// <summary>The power fails everywhere.</summary>
    CrashAll,

    /// <summary>A process dies, and its disk with it.</summary>
    Wipe,

    /// <summary>A process is paused.</summary>
    Pause,

    /// <summary>A node is cut off from all others.</summary>
    Isolate,

    /// <summary>A link is cut in one direction.</summary>
    CutOneWay,

    /// <summary>The nodes are cut into two parts.</summary>
    Partition,

    /// <summary>The nodes are cut into two parts that share one node.</summary>
    Bridge,

    /// <summary>Messages are lost and duplicated.</summary>
    Noise,

    /// <summary>Messages come a second time from another group, from another epoch, or for another disk.</summary>
    Strays,

    /// <summary>All messages from a node are delayed.</summary>
    Slow,

    /// <summary>A disk stops responding.</summary>
    StallDisk,

    /// <summary>The next write of a disk fails.</summary>
    FailWrite,

    /// <summary>A clock runs at another rate.</summary>
    Drift,

    /// <summary>A node gets a hint about a peer, which may be wrong.</summary>
    Hint,

    /// <summary>A membership change is requested.</summary>
    Change,

    /// <summary>A leadership transfer is requested.</summary>
    Transfer,

    /// <summary>Two followers fall behind together, and the first to catch up becomes the leader.</summary>
    Relay,

    /// <summary>A leader that is cut off takes many commands that it cannot commit; when it comes back, its successor dies.</summary>
    Strand,

    /// <summary>The leader dies. Vote requests are lost, and votes arrive late and twice.</summary>
    Ballots,

    /// <summary>A member that the leader cannot reach campaigns just when all other voters have restarted.</summary>
    Usurp,

    /// <summary>A client does nothing for so long that its session may expire.</summary>
    SleepClient,

    /// <summary>A process dies, and finds everything but its last record corrupt.</summary>
    Corrupt,
}

/// <summary>
/// One action of a schedule. It is recorded so that it can be replayed, omitted or shared. Its target is a number or the current leader.
/// Its random choices come from its own salt, so omitting one action does not change another.
/// </summary>
/// <param name="At">The start time.</param>
/// <param name="Kind">The kind of action.</param>
/// <param name="Target">The node or client; <see cref="Leader"/> for the leader at that time.</param>
/// <param name="Duration">The duration, where applicable.</param>
/// <param name="Salt">The seed of the action's random choices.</param>
internal readonly record struct SimulatorAction(long At, SimulatorActionKind Kind, int Target, long Duration, ulong Salt)
{
    /// <summary>Targets the node that leads when the action starts.</summary>
    public const int Leader = -1;

    /// <inheritdoc />
    public override string ToString() =>
        $"{At / SimulationParameters.Ms,6} ms  {Kind} "
        + $"{(Target == Leader ? "leader" : Target)}{(Duration > 0 ? $" for {Duration / SimulationParameters.Ms} ms" : "")} salt {Salt:x}";
}
