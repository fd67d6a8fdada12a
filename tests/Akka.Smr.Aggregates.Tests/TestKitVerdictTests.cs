using Akka.Smr.Aggregates.Testing;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;
using Amount = Akka.Smr.Aggregates.Tests.Regions.LossyMessageTests.Amount;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>The test kits refuse the messages that a cluster refuses in <see cref="Regions.LossyMessageTests"/>.</summary>
public sealed class TestKitVerdictTests
{
    private const string Loss = "Price.Cents does not survive serialization";

    private readonly AggregateTest _till = AggregateTest.Of<Till>("till");

    [Fact]
    public void Command_and_query_that_would_arrive_changed_are_refused()
    {
        Assert.Contains(Loss, _till.When(new Sell(new Amount(1))).Refusal, StringComparison.Ordinal);
        Assert.Contains(Loss, _till.Ask(new Quote(new Amount(1))).Refusal, StringComparison.Ordinal);
        Assert.Contains("unpaired surrogate", _till.When(new Note("x\ud800")).Refusal, StringComparison.Ordinal);
        Assert.Equal(0, _till.State<Takings>().Sales);
    }

    [Fact]
    public async Task Transaction_with_such_a_step_is_rejected()
    {
        var result = await AggregateTest.Transaction(("tills", _till)).Execute("tills", "till", new Sell(new Amount(1))).Commit();

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NotSerializable), (result.Outcome, result.Rejection));
        Assert.Contains(Loss, result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Such_a_reply_leaves_its_effect_pending()
    {
        _till.When(new Note("call"));

        Assert.Contains(Loss, _till.Answer(new Sell(new Amount(1))).Refusal, StringComparison.Ordinal);
        Assert.Single(_till.Calls);
    }

    [Fact]
    public void Such_a_given_event_throws() => Assert.Contains(
        Loss, Assert.Throws<InvalidOperationException>(() => _till.Given(new Sell(new Amount(1)))).Message, StringComparison.Ordinal);

    [Fact]
    [Trait("Category", "Slow")]
    public void Determinism_check_fails_for_a_command_that_a_cluster_rejects() => Assert.Contains(
        "unpaired surrogate", Assert.Throws<DeterminismException>(() => DeterminismCheck.Of<Notes>(new Note("x\ud800"))).Message,
        StringComparison.Ordinal);

    internal sealed record Print(int Length);

    internal sealed record Sell(Amount Price);

    internal sealed record Quote(Amount Price);

    internal sealed record Note(string Text);

    internal sealed record Takings(int Sales);

    internal sealed class Till : Aggregate<Takings>
    {
        public Till()
        {
            Command<Sell>((_, sell) => Persist(new Note($"{sell.Price.Cents}")));
            Command<EffectGivenUp>((_, _) => Reply(0));
            Command<Note>((_, note) =>
            {
                Effects.Run(new Note($"{note.Text.Length}"));
                return Reply(0);
            });
            Query<Quote>(static (_, quote) => quote.Price.Cents);
            Query<Print>(static (_, print) => new string('x', print.Length));
            Event<Note>(static (takings, _) => new Takings(takings.Sales + 1));
            Event<Sell>(static (takings, _) => takings);
        }
    }

    internal sealed class Notes : StateMachineActor
    {
        private int _length;

        public Notes()
        {
            Command<Note>(note => _length += note.Text.Length);
            Snapshot(() => _length, saved => _length = saved);
        }
    }
}
