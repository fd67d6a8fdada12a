using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Transactions;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>No message or id of an aggregate changes without an error. Runs on simulated nodes.</summary>
public sealed class LossyMessageTests
{
    private const string Loss = "Amount.Cents does not survive serialization";

    [Fact]
    public void Messages_and_ids_that_would_change_have_no_effect_and_a_private_cache_is_legal() => SimulatedWorld.Run(1, world =>
    {
        var tills = new AccountRegions(world, aggregate: Props.Create<Till>());
        var sale = tills.On().Transaction().Execute(Orders, Ann, new Sell(1));
        Assert.Equal(3, tills.Nodes.Ask<int>(Ann, new Sell(3)));

        AssertFails(Ann, new Amount(50), Loss);
        AssertFails(Ann, new Quote(), Loss);
        AssertFails(Ann, new Refund(), Loss);
        AssertFails("imported", new ImportEvents(0, [new ImportedEvent(new Prices { Items = [1] }.Outdated(), 0)]), "Prices._sum");
        AssertFails("x\ud800", new Sell(1), "aggregate id has the unpaired surrogate");
        AssertFails(Ann, new Schedule(), "timer key has the unpaired surrogate");
        AssertAborts(sale.Execute(Orders, Bob, new Amount(50)), SmrOutcome.Rejected, Loss);
        AssertAborts(sale.Execute(Orders, Bob, new Refund()), SmrOutcome.Failed, Loss);
        AssertAborts(tills.On().Transaction("s\ud800", 1).Execute(Orders, Ann, new Sell(1)), SmrOutcome.Rejected, "unpaired surrogate");

        Assert.Equal(4, tills.Nodes.Ask<int>(Ann, new Sell(1)));

        void AssertFails(string id, object message, string error) => Assert.Contains(
            error, Assert.IsAssignableFrom<Exception>(tills.Await(tills.Send(id, message))).Message, StringComparison.Ordinal);

        void AssertAborts(AggregateTransaction transaction, SmrOutcome outcome, string error)
        {
            var result = tills.Await(transaction.Commit());
            Assert.Contains(error, result.Detail, StringComparison.Ordinal);
            Assert.Equal(outcome, result.Outcome);
        }
    });

    public sealed record Sell(int Price);

    public sealed record Quote;

    public sealed record Refund;

    public sealed record Schedule;

    public sealed record Takings(int Total);

    /// <summary>Its constructor runs again when it is read.</summary>
    public sealed class Amount(int cents)
    {
        public int Cents { get; } = 100 * cents;
    }

    public sealed class Prices
    {
        private int _sum = -1;

        public List<int> Items { get; init; } = [];

        public int Sum() => _sum >= 0 ? _sum : _sum = Items.Sum();

        public Prices Used() => Sum() >= 0 ? this : throw new InvalidOperationException();

        public Prices Outdated()
        {
            Items.Add(Sum());
            return this;
        }
    }

    public sealed class Till : Aggregate<Takings>
    {
        public Till()
        {
            Command<Sell>((_, sell) => Persist(new Prices { Items = [sell.Price] }.Used()).Reply(static after => after.Total));
            Command<Amount>((_, amount) => Persist(new Prices { Items = [amount.Cents] }).Reply(true));
            Command<Refund>((_, _) => Persist(new Prices { Items = [-1] }).Reply(new Amount(1)));
            Command<Schedule>((_, _) =>
            {
                Timers.StartSingleTimer("t\ud800", new Sell(1), TimeSpan.Zero);
                return Persist(new Prices()).Reply(true);
            });
            Query<Quote>(static _ => new Amount(1));
            Event<Prices>(static (state, prices) => new Takings(state.Total + prices.Sum()));
        }
    }
}
