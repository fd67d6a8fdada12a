namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>The contexts in which a state machine runs a piece of code.</summary>
[Flags]
internal enum HandlerKinds
{
    None = 0,

    /// <summary>Runs on every replica, and again when the log is replayed.</summary>
    Command = 1,

    /// <summary>Runs only on the replica that replies.</summary>
    Query = 2,

    /// <summary>Saves or restores the state.</summary>
    Snapshot = 4,

    /// <summary>Computes the digest that is used to compare the states of replicas.</summary>
    Digest = 8,

    /// <summary>Creates the initial state, before the first command.</summary>
    Construction = 16,

    /// <summary>Converts an aggregate's state to a new version when a replica first needs it.</summary>
    Upgrade = 32,

    /// <summary>An aggregate's command handler or tag function. It runs only on the leader, and the log records its result.</summary>
    Decision = 64,

    /// <summary>Like <see cref="Decision"/>, and it may await.</summary>
    AsyncDecision = 128,

    Decisions = Decision | AsyncDecision,

    /// <summary>The handlers that must be deterministic.</summary>
    Handlers = Command | Query | Snapshot | Digest | Upgrade,

    /// <summary>All code that must be deterministic.</summary>
    All = Handlers | Construction,
}
