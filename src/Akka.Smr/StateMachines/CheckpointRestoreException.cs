using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines;

/// <summary>
/// The user's code threw while restoring a state that it had saved. The log that produced the state still exists, so a new instance replays
/// it and rolls back only to the state that it started with.
/// </summary>
internal sealed class CheckpointRestoreException(LogIndex at, Exception cause)
    : Exception($"The state machine could not restore its own state as of {at}: {cause.Message}", cause);
