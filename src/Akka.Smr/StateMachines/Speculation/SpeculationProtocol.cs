using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Speculation;

/// <summary>From the state machine: whether it has a computation that is worth <see cref="EntriesAppended"/>.</summary>
internal sealed record SpeculationWanted(bool IsWanted) : ILocalMessage;

/// <summary>To the state machine: these entries are in the log. They may never be committed.</summary>
internal sealed record EntriesAppended(ReadOnlyMemory<Entry> Entries) : ILocalMessage;

/// <summary>To a worker: run the next computation in the queue.</summary>
internal sealed record ComputeNext : ILocalMessage
{
    public static ComputeNext Instance { get; } = new();
}

/// <summary>From a worker.</summary>
/// <param name="Computation">The computation that has ended; null if the queue was empty.</param>
/// <param name="IsIdle">True if the worker needs another <see cref="ComputeNext"/> to continue.</param>
internal sealed record ComputationEnded(EarlyComputation? Computation, bool IsIdle) : ILocalMessage;
