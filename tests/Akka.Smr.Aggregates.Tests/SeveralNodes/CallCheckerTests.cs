using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Extensibility;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.SeveralNodes;

public sealed class CallCheckerTests
{
    [Fact]
    public void Concurrent_calls_timers_and_calls_without_events_pass() => Assert.Null(Check(
        [Done(1, from: 1, to: 4, version: 3), Done(2, from: 2, to: 3, version: 1), Done(3, from: 5, to: 6, version: 4), Failed(4)],
        [Event(1, call: 2), Event(2, call: 1), Event(3, call: 1), Event(4, call: null)]));

    [Fact]
    public void Aggregate_that_has_ended_may_reuse_its_sequence_numbers() => Assert.Null(Check(
        [Done(1, from: 1, to: 2, version: 0), Done(2, from: 3, to: 4, version: 1)],
        [Event(1, call: 1) with { IsLast = true }, Event(1, call: 2)]));

    [Fact]
    public void Two_attempts_in_a_row_are_a_duplicate() => AssertFinds(
        "more than once", [Done(1, from: 1, to: 2, version: 2)], [Event(1, call: 1), Event(2, call: 1) with { Attempt = 2 }]);

    [Fact]
    public void One_attempt_in_two_places_is_a_duplicate() => AssertFinds(
        "more than once", [Done(1, from: 1, to: 2, version: 3)], [Event(1, call: 1), Event(2, call: null), Event(3, call: 1)]);

    [Fact]
    public void Failed_call_must_have_no_events() => AssertFinds("has failed, but", [Failed(1)], [Event(1, call: 1)]);

    [Fact]
    public void Reported_version_must_be_that_of_the_last_event() =>
        AssertFinds("but has persisted", [Done(1, from: 1, to: 2, version: 2)], [Event(1, call: 1), Event(2, call: null)]);

    [Fact]
    public void Lost_event_is_found() => AssertFinds("has only 0 events", [Done(1, from: 1, to: 2, version: 1)], []);

    [Fact]
    public void Gap_is_found() => AssertFinds("without gaps", [Done(1, from: 1, to: 2, version: 2)], [Event(2, call: 1)]);

    [Fact]
    public void Stale_read_is_found() => AssertFinds(
        "has run on the version 0", [Done(1, from: 1, to: 2, version: 1), Done(2, from: 3, to: 4, version: 0)], [Event(1, call: 1)]);

    [Fact]
    public void Event_that_has_replaced_an_acknowledged_one_is_found() => AssertFinds(
        "has run on the version 0", [Done(1, from: 1, to: 2, version: 1), Done(2, from: 3, to: 4, version: 1)], [Event(1, call: 2)]);

    private static string? Check(TestedCall[] calls, NumberedEvent[] events) => CallChecker.FindContradiction(calls, events);

    private static void AssertFinds(string text, TestedCall[] calls, NumberedEvent[] events) =>
        Assert.Contains(text, Check(calls, events), StringComparison.Ordinal);

    private static TestedCall Done(long number, long from, long to, long version) =>
        new(number, "ann", "command", from) { Reply = new TestedReply(default, version), ReturnedAt = to };

    private static TestedCall Failed(long number) =>
        new(number, "ann", "command", InvokedAt: 9) { Reply = new TestedReply(new() { Outcome = SmrOutcome.Failed }, 0), ReturnedAt = 10 };

    private static NumberedEvent Event(long sequence, long? call) => new("ann", sequence, call, Attempt: 1, IsLast: false);
}
