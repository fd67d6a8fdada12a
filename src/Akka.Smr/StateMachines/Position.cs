using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines;

/// <summary>A state machine's position in the log, with the times of that entry.</summary>
internal readonly record struct Position(EntryId At, long ClusterTimeTicks, long UtcTicks);
