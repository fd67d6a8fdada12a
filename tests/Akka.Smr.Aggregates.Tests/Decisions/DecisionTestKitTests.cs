using Akka.Smr.Aggregates.Testing;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary><see cref="AggregateTest"/> decides and applies commands as a region does.</summary>
public sealed class DecisionTestKitTests
{
    [Fact]
    public void Asynchronous_handler_keeps_its_context_on_other_threads()
    {
        var test = AggregateTest.Of<Careless>("seven");

        Assert.Equal("seven", test.When(new PayIfApproved("")).Reply);
        Assert.Equal([new Paid(3)], Assert.Single(test.AdvanceTime(TimeSpan.FromSeconds(1))).Events);
    }

    [Fact]
    public void Index_is_refused_in_an_asynchronous_handler_with_the_remedy() =>
        Assert.Contains("in the event handler", AggregateTest.Of<Careless>().When(new GetIndex()).Refusal, StringComparison.Ordinal);

    [Fact]
    public void Event_handler_that_is_not_deterministic_fails_the_test()
    {
        var thrown = Assert.Throws<InvalidOperationException>(() => AggregateTest.Of<Careless>().When(new Draw()));

        Assert.Contains("Event handlers must be deterministic", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(91)]
    public void Command_handler_that_mutates_the_state_fails_and_changes_nothing()
    {
        var test = AggregateTest.Of<Careless>();

        Assert.Contains("Only event handlers may change", test.When(new Tip(1)).Refusal, StringComparison.Ordinal);
        Assert.Empty(test.State<Purse>().Payments);
    }

    [Fact]
    public void Query_and_reply_that_mutate_the_state_change_nothing()
    {
        var test = AggregateTest.Of<Careless>();

        test.When(new Pay(4));
        test.Ask(new GetPayments());

        Assert.Equal([4], test.State<Purse>().Payments);
    }

    [Fact]
    [Hazard(91)]
    public void Event_that_would_lose_content_is_refused_with_its_member()
    {
        var outcome = AggregateTest.Of<Careless>().When(new CloseWallet());

        Assert.Contains("_reason", outcome.Refusal, StringComparison.Ordinal);
        Assert.Empty(outcome.Events);
    }

    internal sealed class Secretive
    {
        private string _reason = "";

        public static Secretive For(string reason) => new() { _reason = reason };

        public override string ToString() => _reason;
    }

    internal sealed class Careless : Aggregate<Purse>
    {
        public Careless()
        {
            CommandAsync<PayIfApproved>(async (_, _) =>
            {
                await Task.Yield();
                Timers.StartSingleTimer("pay", new Pay(3), TimeSpan.FromSeconds(1));
                return Reply(Id);
            });
            CommandAsync<GetIndex>((_, _) => Task.FromResult(Reply(Apply.Index)));
            Command<Pay>((_, pay) => Persist(new Paid(pay.Amount)).Reply(Clear));
            Command<Draw>((_, _) => Persist(new Drawn(default, default)));
            Command<CloseWallet>((_, _) => Persist(Secretive.For("moved")));
            Command<Tip>((purse, tip) =>
            {
                purse.Payments.Add(tip.Amount);
                return Reply(0);
            });
            Event<Paid>((purse, paid) => new Purse { Payments = [.. purse.Payments, paid.Amount] });
            Event<Drawn>((_, _) => new Purse { Guids = [Guid.NewGuid()] });
            Event<Secretive>((purse, _) => purse);
            Query<GetPayments>(Clear);
        }

        private static object Clear(Purse purse)
        {
            purse.Payments.Clear();
            return "cleared";
        }
    }
}
