using System.Diagnostics;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Transactions;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>Runs one transaction on in-memory shards, each of which has one aggregate. Every message is answered at once.</summary>
/// <param name="serialization">Reads the replies.</param>
/// <param name="shardOf">Returns the shard of an aggregate.</param>
internal sealed class InMemoryTransactionHost(
    Akka.Serialization.Serialization serialization, Func<AggregateAddress, InMemoryShard> shardOf) : ITransactionHost
{
    private long _fence;
    private long _attempt;

    public Akka.Serialization.Serialization Serialization => serialization;

    public TimeSpan Now => TimeSpan.Zero;

    public long LastStamp { get; private set; }

    public TransactionResult Run(TransactionRequest request)
    {
        // A shard's index grows with every attempt that reaches it, so the same test gets the same ids in every run.
        _attempt = request.Steps.Sum(step => shardOf(step.Aggregate).Index);
        TransactionResult? result = null;

        // Nothing runs concurrently, so there is no lock to wait for.
        new TransactionRun(this, request, TimeSpan.Zero, TimeSpan.Zero, answer => result = answer).Start();
        return result ?? throw new UnreachableException("The transaction has no result although all its messages were answered.");
    }

    public AttemptId NewAttempt() => new(_fence + 1, ++_attempt);

    public int ShardOf(AggregateAddress aggregate) => 0;

    public void Send(string region, TransactionMessage message, (string Name, long Number)? session, Action<SmrResult<object?>> onResult)
    {
        var shard = shardOf(new AggregateAddress(region, message.Id));
        if (!shard.TryEncode(message, region, out var bytes, out var rejection))
        {
            onResult(new SmrResult<object?> { Outcome = SmrOutcome.Rejected, Rejection = rejection.Reason, Detail = rejection.Detail });
            return;
        }

        var result = shard.ResultOf(shard.Run(bytes));
        if (result.Value is TransactionReply reply)
            (LastStamp, _fence) = (Math.Max(LastStamp, reply.Stamp), Math.Max(_fence, reply.Fence));
        onResult(result);
    }

    public void Forget(AggregateAddress home, AttemptId attempt, IReadOnlyList<Dependency> receipts) =>
        shardOf(home).Run(new ForgetCommits([(home.Id, attempt)]) { Dependencies = receipts });
}
