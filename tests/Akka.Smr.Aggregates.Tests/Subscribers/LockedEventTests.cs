using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Projections;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Subscribers;

/// <summary>Commits a transaction as a caller does that dies before it ends the lock.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class LockedEventTests
{
    private const string Region = "orders";

    [Fact]
    public void Wait_includes_a_committed_transaction_whose_lock_has_not_ended() => SimulatedWorld.Run(1, world =>
    {
        var numbers = new SubscribedRegion(world, 1, StartAt.Beginning);
        numbers.Region.StartAll();
        numbers.AwaitCurrent();
        var locked = new AggregateAddress(Region, IdIn(shard: 1));
        var home = new AggregateAddress(Region, IdIn(shard: 2));
        var attempt = new AttemptId(world["n1"].Clock.UtcNow.UtcTicks, Nonce: 1);
        var prepare = new PrepareSteps([AddTo(locked, step: 0)], home, TimeSpan.FromSeconds(3)) { Attempt = attempt, Transaction = "both" };
        var ticket = Send(1, prepare).Stamp;
        Send(2, new CommitSteps([AddTo(home, step: 1)])
        {
            Attempt = attempt,
            HoldsLocks = true,
            Transaction = "both",
            Tickets = [new Ticket(locked, ticket)],
            Dependencies = [new Dependency($"{Region}.1", ticket)],
        });

        numbers.Await(numbers.On("n1").WaitFor(locked.Id));

        Assert.Contains(numbers.Deliveries, one => one.Event.AggregateId == locked.Id);

        TransactionReply Send(int shard, TransactionMessage message)
        {
            var client = Smr.Get(world["n1"].System).Client($"{Region}.{shard}");
            var reply = world.RunUntil(client.Execute<TransactionReply>(message), SubscribedRegion.Long);
            Assert.True(reply.Value?.Status == ReplyStatus.Done, $"{reply}");
            return reply.Value!;
        }
    });

    private static Participant AddTo(AggregateAddress aggregate, int step) =>
        new(aggregate.Id, [new Step(step, StepKind.Command, new Add(1))]);

    private static string IdIn(int shard) =>
        Enumerable.Range(0, 100).Select(static number => $"t{number}").First(id => Slices.InitialShardOf(Slices.Of(id), 2) == shard);
}
