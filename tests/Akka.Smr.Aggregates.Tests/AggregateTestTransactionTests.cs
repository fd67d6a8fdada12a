using Akka.Actor;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Regions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Tests transactions in <see cref="AggregateTest"/>. The region "a" is locked, and "z" is the home.</summary>
public sealed class AggregateTestTransactionTests
{
    private readonly AggregateTest _ann = AggregateTest.Of<Account>("ann").Given(new Deposited(100));
    private readonly AggregateTest _ledger = AggregateTest.Of<Ledger>("ledger");

    private AggregateTransaction Transaction => AggregateTest.Transaction(("a", _ann), ("z", _ledger));

    [Fact]
    public async Task Commit_applies_the_steps_of_different_aggregate_types_and_returns_their_replies()
    {
        var commit = Transaction.Execute("z", "ledger", new Add(7)).Execute("a", "ann", new Withdraw(30))
            .Execute("a", "ann", new Deposit(1)).Query("a", "ann", new GetBalance()).Commit();

        Assert.True(commit.IsCompleted);
        Assert.Equal([1, 70, 71, 71], (await commit).Replies);
        Assert.Equal([new Withdrawn(30), new Deposited(1)], _ann.TransactionEvents);
        Assert.Equal([new Added(7)], _ledger.TransactionEvents);
        Assert.Equal([new Deposited(2)], _ann.When(new Deposit(2)).Events);
        Assert.Empty(_ann.Calls);
        Assert.Empty(_ann.AdvanceTime(TimeSpan.FromDays(1)));
        Assert.Empty(_ledger.AdvanceTime(TimeSpan.FromDays(1)));
    }

    [Fact]
    public async Task Timers_and_effects_start_only_if_the_transaction_commits()
    {
        var steps = Transaction.Execute("a", "ann", new Hold("rent", 60, Seconds: 5)).Execute("a", "ann", new Remind("rent"));

        var refused = await steps.Execute("z", "ledger", new Deny("closed")).Commit();

        Assert.Equal((SmrOutcome.Failed, 2, "closed"), (refused.Outcome, refused.FailedStep, refused.Detail));
        Assert.Equal(100, _ann.Ask(new GetBalance()).Reply);
        Assert.Empty(_ann.TransactionEvents);
        Assert.Empty(_ann.Calls);
        Assert.Empty(_ann.AdvanceTime(TimeSpan.FromHours(1)));

        Assert.True((await steps.Execute("z", "ledger", new Add(1)).Commit()).IsDone);
        Assert.Equal([new Remind("rent")], _ann.Calls);
        Assert.Equal(100, _ann.AdvanceTime(TimeSpan.FromSeconds(5)).Single().Reply);
    }

    [Fact]
    public async Task Expectation_fails_after_the_aggregate_has_changed()
    {
        Assert.Equal(AggregateVersion.None, _ledger.Version);
        var conditional = Transaction.Expect("a", "ann", _ann.Version).Execute("z", "ledger", new Add(1));
        var (first, second) = (await conditional.Commit(), await conditional.Commit());
        _ann.When(new Deposit(1));

        Assert.True((await conditional.Commit()).IsConflict);
        Assert.Equal([1, 1], _ledger.State<History>().Numbers);
        Assert.Equal(second.Versions[1], _ledger.Version);
        Assert.NotEqual(first.Id, second.Id);
    }

    [Fact]
    public async Task Mistakes_name_the_aggregate_and_change_nothing()
    {
        using var other = ActorSystem.Create("other", "akka { loglevel = OFF, stdout-loglevel = OFF }");
        var missing = await Assert.ThrowsAsync<InvalidOperationException>(
            () => Transaction.Execute("a", "ann", new Deposit(1)).Execute("z", "bob", new Deposit(1)).Commit());
        var unhandled = await Transaction.Execute("a", "ann", new Deposit(1)).Execute("z", "ledger", new Deposit(1)).Commit();

        Assert.Contains("\"bob\" of the region \"z\", which has no test", missing.Message, StringComparison.Ordinal);
        Assert.Contains(nameof(Deposit), unhandled.Detail, StringComparison.Ordinal);
        Assert.Equal(101, _ann.When(new Deposit(1)).Reply);
        AssertRejected("listed twice", ("a", _ann), ("a", AggregateTest.Of<Account>("ann")));
        AssertRejected("listed twice", ("a", _ann), ("b", _ann));
        AssertRejected("another actor system", ("a", _ann), ("a", AggregateTest.Of<Account>("bob", other)));

        static void AssertRejected(string words, params (string, AggregateTest)[] tests) => Assert.Contains(
            words, Assert.Throws<ArgumentException>(() => AggregateTest.Transaction(tests)).Message, StringComparison.Ordinal);
    }
}
