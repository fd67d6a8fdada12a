using Akka.Smr.Aggregates.Protocol.Transactions;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>The surroundings of the classes that drive transactions. It runs all callbacks on one thread, one after the other.</summary>
internal interface ITransactionHost
{
    Akka.Serialization.Serialization Serialization { get; }

    /// <summary>The monotonic clock.</summary>
    TimeSpan Now { get; }

    /// <summary>The greatest stamp in any reply so far.</summary>
    long LastStamp { get; }

    /// <summary>Returns a new id, which begins after every fence in any reply so far.</summary>
    AttemptId NewAttempt();

    /// <summary>Returns the shard that probably has an aggregate; zero if it is not known. Only the speed depends on it.</summary>
    int ShardOf(AggregateAddress aggregate);

    /// <summary>Sends a message, and calls back exactly once.</summary>
    /// <param name="region">The region of the message's aggregate.</param>
    /// <param name="message">The message.</param>
    /// <param name="session">The name of a session and a number in it; null for none.</param>
    /// <param name="onResult">Receives the result, whose value is a <see cref="TransactionReply"/> if it is done.</param>
    void Send(string region, TransactionMessage message, (string Name, long Number)? session, Action<SmrResult<object?>> onResult);

    /// <summary>Has the record of a commit removed soon.</summary>
    /// <param name="home">The aggregate with the record.</param>
    /// <param name="attempt">The attempt that has committed.</param>
    /// <param name="receipts">The entries with which the participants have applied the commit.</param>
    void Forget(AggregateAddress home, AttemptId attempt, IReadOnlyList<Dependency> receipts);
}
