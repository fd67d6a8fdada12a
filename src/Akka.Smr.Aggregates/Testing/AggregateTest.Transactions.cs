using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Transactions;

namespace Akka.Smr.Aggregates.Testing;

/// <content>Transactions across the aggregates of several tests.</content>
public sealed partial class AggregateTest
{
    /// <summary>
    /// The events that the last transaction with this aggregate has persisted in it; empty if that transaction was refused.
    /// </summary>
    public IReadOnlyList<object> TransactionEvents { get; private set; } = [];

    /// <summary>The aggregate's current version, for <see cref="AggregateTransaction.Expect"/>.</summary>
    public AggregateVersion Version
    {
        get
        {
            var (reply, whyNot) = _shard.Ask(new ReadSteps([new Participant(_id, [new Step(0, StepKind.Version)])]));
            return reply is TransactionReply { Results: [var read] }
                ? read.Version
                : throw new InvalidOperationException($"The version cannot be read: {whyNot ?? (reply as TransactionReply)?.Detail}");
        }
    }

    /// <summary>
    /// Begins to declare a transaction across the aggregates of some tests. It runs the same protocol as in a cluster, on the caller's
    /// thread, so the task of <see cref="AggregateTransaction.Commit"/> is already complete when it is returned. Without an
    /// idempotency key, each commit runs the steps again.
    /// </summary>
    /// <param name="aggregates">Each test, with the name of the region by which the steps address its aggregate.</param>
    /// <exception cref="ArgumentException">A test or an aggregate is listed twice, or the tests use different actor systems.</exception>
    public static AggregateTransaction Transaction(params IEnumerable<(string Region, AggregateTest Test)> aggregates)
    {
        ArgumentNullException.ThrowIfNull(aggregates);
        var tests = new Dictionary<AggregateAddress, AggregateTest>();
        foreach (var (region, test) in aggregates)
        {
            ArgumentException.ThrowIfNullOrEmpty(region, nameof(aggregates));
            ArgumentNullException.ThrowIfNull(test, nameof(aggregates));
            var address = new AggregateAddress(region, test._id);
            if (tests.ContainsValue(test) || !tests.TryAdd(address, test))
                throw new ArgumentException($"The aggregate {address} is listed twice. Give each test its own id.", nameof(aggregates));
            if (test._system != tests.Values.First()._system)
                throw new ArgumentException($"The test of {address} has another actor system. Pass the same to all.", nameof(aggregates));
        }

        return new AggregateTransaction(new TransactionRequest([]), (request, _) => Task.FromResult(Commit(request, tests)));
    }

    private static TransactionResult Commit(TransactionRequest request, Dictionary<AggregateAddress, AggregateTest> tests)
    {
        var participants = request.Steps.Select(static step => step.Aggregate).Concat(request.Owners()).Distinct().Select(address =>
            tests.GetValueOrDefault(address) ?? throw new InvalidOperationException(
                $"A step or a key addresses the aggregate {address}, which has no test. Pass one to AggregateTest.Transaction.")).ToList();
        var host = new InMemoryTransactionHost(participants[0]._system.Serialization, address => tests[address]._shard);
        var result = Verified(() => host.Run(request.WithKey(host.Serialization)));
        foreach (var test in participants)
            test.TransactionEvents = test.Outcome(default).Events;
        return result;
    }
}
