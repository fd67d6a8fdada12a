namespace Akka.Smr.Raft.Log;

/// <summary>Signals that stored or received data is corrupt. It never escapes the core: the replica halts instead.</summary>
internal sealed class CorruptDataException(string message) : Exception(message);
