using Akka.Smr.Simulation.Linearizability;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>The requests and replies of all clients of a run, in the order in which they happened.</summary>
internal sealed class History
{
    private long _events;
    private long _operations;

    /// <summary>All operations on keys.</summary>
    public List<Operation> Operations { get; } = [];

    /// <summary>The ids of commands that were reported as failed, meaning that they ran and were rolled back.</summary>
    public HashSet<long> Failed { get; } = [];

    /// <summary>The number of operations that succeeded.</summary>
    public int Done => Operations.Count(operation => operation.Outcome == Outcome.Done);

    /// <summary>The id of the next operation.</summary>
    public long NextId() => ++_operations;

    /// <summary>Records the invocation of an operation.</summary>
    public void Invoked(Operation operation)
    {
        operation.InvokedAt = ++_events;
        Operations.Add(operation);
    }

    /// <summary>Records the reply to an operation.</summary>
    public void Returned(Operation operation, Outcome outcome, ulong result = 0)
    {
        operation.ReturnedAt = ++_events;
        operation.Outcome = outcome;
        operation.Result = result;
    }
}
