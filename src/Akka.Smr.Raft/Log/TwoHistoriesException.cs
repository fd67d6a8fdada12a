namespace Akka.Smr.Raft.Log;

/// <summary>Another replica contradicts this replica's log in a way that only lost storage can cause. The replica halts.</summary>
internal sealed class TwoHistoriesException(string message) : Exception(message);
