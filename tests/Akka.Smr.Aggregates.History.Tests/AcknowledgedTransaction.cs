using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Commits a transaction on both shards as a caller does that dies after the answer, without ending the lock.</summary>
internal static class AcknowledgedTransaction
{
    /// <summary>The aggregate that stays locked for a second, until its shard has asked the home.</summary>
    public static readonly string Locked = IdIn(shard: 1);

    public static readonly string Home = IdIn(shard: 2);

    public static async Task Commit(HistoryNodes nodes)
    {
        await Task.WhenAll(nodes.Send(Locked, new Write("first")), nodes.Send(Home, new Write("first")));
        var attempt = new AttemptId(DateTime.UtcNow.Ticks, Nonce: 1);
        var home = new AggregateAddress(HistoryNodes.Region, Home);
        var locked = await Send(
            1, new PrepareSteps([WriteTo(Locked, step: 0)], home, TimeSpan.FromSeconds(1)) { Attempt = attempt, Transaction = "transfer" });
        await Send(2, new CommitSteps([WriteTo(Home, step: 1)])
        {
            Attempt = attempt,
            HoldsLocks = true,
            Transaction = "transfer",
            Tickets = [new Ticket(new AggregateAddress(HistoryNodes.Region, Locked), locked.Stamp)],
            Dependencies = [new Dependency($"{HistoryNodes.Region}.1", locked.Stamp)],
        });

        async Task<TransactionReply> Send(int shard, TransactionMessage message)
        {
            var reply = await nodes.Smr.Client($"{HistoryNodes.Region}.{shard}").Execute<TransactionReply>(message);
            Assert.True(reply.Value?.Status == ReplyStatus.Done, $"{reply}");
            return reply.Value!;
        }
    }

    private static Participant WriteTo(string id, int step) => new(id, [new Step(step, StepKind.Command, new Write("moved"))]);

    private static string IdIn(int shard) =>
        Enumerable.Range(0, 100).Select(static number => $"t{number}").First(id => Slices.InitialShardOf(Slices.Of(id), 2) == shard);
}
