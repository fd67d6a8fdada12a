namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>For what a state machine runs a piece of code.</summary>
[Flags]
internal enum HandlerKinds
{
    None = 0,

    /// <summary>On every replica, and again when the log is replayed.</summary>
    Command = 1,

    /// <summary>On the one replica that answers.</summary>
    Query = 2,

    /// <summary>To save the state, or to bring it back.</summary>
    Snapshot = 4,

    /// <summary>To compare the states of replicas.</summary>
    Digest = 8,

    /// <summary>To make the state before the first command.</summary>
    Construction = 16,

    /// <summary>To bring an aggregate's state into a new version, whenever a replica first needs it.</summary>
    Upgrade = 32,

    Handlers = Command | Query | Snapshot | Digest | Upgrade,
    All = Handlers | Construction,
}
