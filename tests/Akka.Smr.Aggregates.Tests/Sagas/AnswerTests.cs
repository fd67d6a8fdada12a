using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Calls;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Sagas;

/// <summary>The answers to effects and calls, without a cluster.</summary>
public sealed class AnswerTests
{
    private static readonly AggregateCall Call = new("depots", "depot", new Deliver("box"));

    private readonly AggregateTest _courier = AggregateTest.Of<Courier>();

    private string[] Jotted => _courier.State<Lines>().All;

    [Fact]
    public void Any_pending_effect_can_be_answered_or_completed_and_a_failure_leaves_it_pending()
    {
        for (var i = 0; i < 3; i++)
            _courier.When(new Announce([i]));

        Assert.Equal("reset", _courier.Answer(new Status.Failure(new IOException("reset"))).Refusal);
        Assert.Equal([new Jotted("one")], _courier.Answer(_courier.Calls[1], new Jotted("one")).Events);
        Assert.Empty(_courier.Answer(new Announce([2]), null).Events);

        Assert.Equal([0], Assert.IsType<Announce>(Assert.Single(_courier.Calls)).Numbers);
        Assert.Contains("not pending", Assert.Throws<InvalidOperationException>(() => _courier.Answer(new Announce([1]), null)).Message);
    }

    [Fact]
    public void Answer_without_a_handler_leaves_the_effect_pending_as_in_a_cluster()
    {
        _courier.When(new Announce([1]));

        Assert.Contains("is not handled", _courier.Answer(new Deliver("box")).Refusal, StringComparison.Ordinal);

        Assert.Single(_courier.Calls);
    }

    [Fact]
    public void Call_is_answered_with_the_outcome_of_another_test_and_stays_pending_after_an_exception()
    {
        var isBroken = true;
        Func<bool> readsFlag = () => isBroken;
        var depot = AggregateTest.Of(Props.Create<Depot>(readsFlag));
        _courier.When(new Dispatch("depots", new Deliver("box")), new() { Metadata = { ["tenant"] = "north" } });
        _courier.When(new Dispatch("depots", new Deliver("bomb")));

        _courier.Answer(Call, depot.When(Call.Command));
        isBroken = false;
        foreach (var call in _courier.Calls.Cast<AggregateCall>().Reverse())
            _courier.Answer(call, depot.When(call.Command));

        Assert.Equal(["refused Unwanted Unwanted { Parcel = bomb }", "done r for north"], Jotted);
        Assert.Empty(_courier.Calls);
    }

    [Fact]
    public void Call_can_be_refused_with_a_reason_but_not_given_up()
    {
        _courier.When(new Dispatch("depots", Call.Command));

        Assert.Throws<ArgumentException>(() => _courier.Answer(Call, new EffectGivenUp(Call, "")));
        _courier.Refuse(Call, "closed");

        Assert.Equal(["refused closed "], Jotted);
    }

    [Fact]
    public void Call_without_a_handler_for_its_answer_fails_the_command() =>
        Assert.Contains("Declare Command<CommandAnswered>", AggregateTest.Of<Heedless>().When(new DropOff()).Refusal);

    [Fact]
    public void Late_answer_is_dropped_only_if_its_command_may_be()
    {
        Assert.Equal(UnfinishedWork.HasEnded, UnfinishedWork.AfterEnd(AnswerTo(Call.Command)));
        Assert.Null(UnfinishedWork.AfterEnd(AnswerTo(new DropOff())));

        static AggregateEffectResult AnswerTo(object command) => new("1", new CommandAnswered("depots", "depot", command), 1);
    }

    [Fact]
    public void Only_an_outcome_that_the_key_stores_ends_a_call()
    {
        var reused = new SmrResult<object?> { Outcome = SmrOutcome.Rejected, Rejection = SmrRejection.KeyReused };
        (SmrResult<object?> Result, string? Answer)[] cases =
        [
            (new() { Value = 1 }, "done 1"),
            (new() { Outcome = SmrOutcome.Failed, Failure = SmrFailure.Refused, Detail = "no", RefusalValue = 2 }, "refused no 2"),
            (new() { Outcome = SmrOutcome.Unknown, Unknown = UnknownReason.UnreadableReply }, "done without a value"),
            (reused with { FirstOutcome = new() { State = SmrKeyState.Done, HasReply = true, Reply = 3 } }, "done 3"),
            (reused with { FirstOutcome = SmrKeyOutcome.NotFound }, null),
            (new() { Outcome = SmrOutcome.Failed, Failure = SmrFailure.Threw }, null),
            (new() { Outcome = SmrOutcome.Rejected, Rejection = SmrRejection.NotHandled }, null),
            (new() { Outcome = SmrOutcome.Unknown, Unknown = UnknownReason.TimedOut }, null),
        ];

        Assert.Equal(
            cases.Select(static one => one.Answer),
            cases.Select(static one => EffectCallSender.AnswerOf(Call, one.Result) is { } answer ? Courier.Describe(answer) : null));
    }

    private sealed class Heedless : Aggregate<Lines>
    {
        public Heedless()
            : base(new Lines([])) => Command<DropOff>((_, c) =>
        {
            Effects.Execute("depots", "depot", c);
            return Reply(null);
        });
    }
}
