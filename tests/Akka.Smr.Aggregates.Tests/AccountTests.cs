using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Tests the features of a single aggregate.</summary>
public sealed class AccountTests
{
    private readonly AggregateTest _account = AggregateTest.Of<Account>("ann");

    [Theory]
    [InlineData("decision", "bang")]
    [InlineData("event", "bang")]
    [InlineData("reply", "bang")]
    [InlineData("serializer", "nested")]
    public void Exception_at_any_stage_of_a_command_changes_nothing(string where, string sentence)
    {
        _account.Given(new Deposited(5));
        var failed = _account.When(new Explode(where));
        Assert.Contains(sentence, failed.Refusal, StringComparison.Ordinal);
        Assert.Empty(failed.Events);
        Assert.Empty(_account.Calls);
        Assert.Empty(_account.AdvanceTime(TimeSpan.FromHours(1)));

        // The failed command also has no effect after the next command succeeds.
        Assert.Equal(0, _account.When(new ReleaseAll()).Reply);
        Assert.Equal(5, _account.Ask(new GetBalance()).Reply);
    }

    [Fact]
    public void Timers_run_their_commands_when_due()
    {
        _account.Given(new Deposited(10));
        Assert.Equal(7, _account.When(new Hold("a", 3, 60)).Reply);
        Assert.Equal(5, _account.When(new Hold("b", 2, 30)).Reply);
        Assert.Empty(_account.AdvanceTime(TimeSpan.FromSeconds(29)));
        Assert.Equal(true, _account.Ask(new IsHeld("b")).Reply);
        Assert.Equal([7, 10], _account.AdvanceTime(TimeSpan.FromSeconds(31)).Select(outcome => outcome.Reply));
        Assert.Equal(false, _account.Ask(new IsHeld("b")).Reply);
    }

    [Fact]
    public void Cancelled_timers_do_not_fire()
    {
        _account.When(new Hold("a", 3, 60));
        _account.When(new Hold("b", 2, 30));
        Assert.Equal(0, _account.When(new ReleaseAll()).Reply);
        Assert.Equal(false, _account.Ask(new IsHeld("a")).Reply);
        Assert.Empty(_account.AdvanceTime(TimeSpan.FromHours(1)));
    }

    [Fact]
    public void Effect_reply_is_applied_as_a_command()
    {
        Assert.Equal("it is on its way", _account.When(new Remind("pay")).Reply);
        _account.When(new Remind("pay at last"));
        Assert.Equal([new Remind("pay"), new Remind("pay at last")], _account.Calls);
        _account.Answer(new Reminded("the postman"));
        Assert.Equal("the postman", _account.State<AccountState>().LastLetter);
        _account.Answer(new EffectGivenUp(new Remind("pay at last"), "nobody at home"));
        Assert.Equal("nobody at home", _account.State<AccountState>().LastLetter);
        Assert.Empty(_account.Calls);
    }

    [Fact]
    public void Ended_aggregate_restarts_empty_and_ignores_earlier_timers_and_effect_replies()
    {
        _account.When(new Deposit(5));
        _account.When(new Hold("a", 5, 60));
        _account.When(new Remind("pay"));
        var closed = _account.When(new Close());
        Assert.Equal(0, closed.Reply);
        Assert.NotEqual(Guid.Empty, Assert.IsType<Closed>(Assert.Single(closed.Events)).Receipt);
        Assert.Empty(_account.AdvanceTime(TimeSpan.FromHours(1)));

        Assert.Equal(2, _account.When(new Deposit(2)).Reply);
        Assert.Empty(_account.Answer(new Reminded("the postman")).Events);
        Assert.Equal("", _account.State<AccountState>().LastLetter);
    }

    [Fact]
    public void A_query_changes_nothing_and_may_refuse()
    {
        var misused = AggregateTest.Of<Misused>();
        Assert.Equal("no", misused.Ask(new IsHeld("refuse")).Refusal);
        Assert.Contains("returned a Decision", misused.Ask(new IsHeld("persist")).Refusal, StringComparison.Ordinal);
        Assert.Contains("in a query", misused.Ask(new IsHeld("timer")).Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Misuse_in_a_handler_is_reported_on_first_use()
    {
        var misused = AggregateTest.Of<Misused>();
        Assert.Contains("Declare Event<Deposited>", misused.When(new Deposit(1)).Refusal, StringComparison.Ordinal);
        Assert.Contains("Declare Command<GetBalance>", misused.When(new Withdraw(1)).Refusal, StringComparison.Ordinal);
        Assert.Contains("Persist is null", misused.When(new ReleaseAll()).Refusal, StringComparison.Ordinal);
        Assert.Contains("End requires an event", misused.When(new Close()).Refusal, StringComparison.Ordinal);
        Assert.Contains("declared in the constructor", misused.When(new Release("")).Refusal, StringComparison.Ordinal);
        Assert.Contains("returned null", misused.When(new Explode("")).Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Invalid_declaration_is_reported_at_construction()
    {
        Assert.Contains(
            "no default value",
            Assert.Throws<InvalidOperationException>(() => AggregateTest.Of<WithoutState>()).Message,
            StringComparison.Ordinal);
        Assert.Contains(
            "declared twice",
            Assert.Throws<InvalidOperationException>(() => AggregateTest.Of<Doubled>()).Message,
            StringComparison.Ordinal);
        Assert.Contains(
            "can't be used",
            Assert.Throws<InvalidOperationException>(() => AggregateTest.Of<Unreadable>()).Message,
            StringComparison.Ordinal);
        Assert.Contains(
            "Timers", Assert.Throws<InvalidOperationException>(() => AggregateTest.Of<Timed>()).Message, StringComparison.Ordinal);
    }

    private sealed class Misused : Aggregate<int>
    {
        public Misused()
        {
            Command<Deposit>((_, c) => Persist(new Deposited(c.Amount)));
            Command<Withdraw>((_, _) =>
            {
                Timers.StartSingleTimer("a", new GetBalance(), TimeSpan.Zero);
                return Reply(null);
            });
            Command<ReleaseAll>((_, _) => Persist(new Deposited(1), null!));
            Command<Close>((_, _) => Reply(1).End());
            Command<Release>((_, _) =>
            {
                Event<Deposited>((state, _) => state);
                return Reply(null);
            });
            Command<Explode>((_, _) => null!);
            Query<IsHeld>((_, q) =>
            {
                if (q.Name == "timer")
                    Timers.StartSingleTimer("a", new Deposit(1), TimeSpan.Zero);
                return q.Name == "refuse" ? Refuse("no") : Persist(new Deposited(1));
            });
        }
    }

    private sealed record Named(string Name);

    private sealed class WithoutState : Aggregate<Named>;

    private sealed class Doubled : Aggregate<int>
    {
        public Doubled()
        {
            Event<Deposited>((state, _) => state);
            Event<Deposited>((state, _) => state);
        }
    }

    private sealed class Unreadable() : Aggregate<Func<int>>(() => 1);

    private sealed class Timed : Aggregate<int>, Akka.Actor.IWithTimers
    {
        Akka.Actor.ITimerScheduler Akka.Actor.IWithTimers.Timers { get; set; } = null!;
    }
}
