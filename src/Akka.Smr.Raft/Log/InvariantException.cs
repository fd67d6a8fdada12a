namespace Akka.Smr.Raft.Log;

/// <summary>Signals a violated invariant. It never escapes the core: the replica halts instead, also in release builds.</summary>
internal sealed class InvariantException(string message) : Exception(message);
