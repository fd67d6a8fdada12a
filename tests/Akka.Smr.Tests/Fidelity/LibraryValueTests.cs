using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Smr.Fidelity;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Tests.Serialization;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Keys;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json.Linq;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>Tests that exceptions, handles and documents arrive as they were sent, or that their loss is reported.</summary>
public sealed class LibraryValueTests : ChangedTypesTest
{
    [Fact]
    public void Absolute_selection_reaches_its_actor_after_serialization()
    {
        Sent(Sys.ActorSelection(TestActor.Path.ToStringWithoutAddress())).Tell("hello");

        ExpectMsg("hello");
    }

    [Fact]
    public void Exception_keeps_its_message() => Assert.All<Exception>(
        [new DeclinedException(5), new PrefixedException("no"), new TimeoutException("late"), Record.Exception(() => new string('x', -1))!],
        exception =>
        {
            Assert.Equal(exception.Message, Sent(exception).Message);
            Assert.Null(LossOf(exception));
        });

    [Fact]
    public void Exception_keeps_its_stack_trace() => Assert.All<Exception>(
        [new DeclinedException(5), new TimeoutException()],
        exception =>
        {
            var trace = Thrown(exception).StackTrace;

            Assert.Equal(trace, Sent(exception).StackTrace);
            Assert.Equal(trace, Load<Holder<Exception>>(Save(new Holder<Exception>(Sent(exception)), 4)).Value.StackTrace);
        });

    [Fact]
    public void Stack_trace_changes_no_row_replicated_reply_or_request_fingerprint()
    {
        var (thrown, rows) = (Thrown(new DeclinedException(5)), new ValueCodec(Sys.Serialization, typeof(Exception)));
        var created = new DeclinedException(5) { Source = thrown.Source };

        Assert.Single(WarningsOf(() => Assert.Equal(rows.Encode(created), rows.Encode(thrown))));
        Assert.True(RequestFingerprint.Of(Sys.Serialization, created).Matches(RequestFingerprint.Of(Sys.Serialization, thrown)));
        Assert.Equal(WriteCompared(created), WriteCompared(thrown));
    }

    [Fact]
    public void Exception_keeps_the_private_fields_of_its_library_base_class()
    {
        Assert.Equal("amount", Sent(new InvalidFieldException("amount")).ParamName);
        Assert.Null(LossOf(new InvalidFieldException("amount")));
    }

    [Fact]
    public void Property_that_a_library_exception_does_not_store_is_reported() =>
        Assert.NotNull(LossOf(new SocketException((int)SocketError.TimedOut)));

    [Fact]
    public void Row_with_a_lossy_exception_is_stored_with_a_warning_unless_it_has_another_loss()
    {
        var (lossy, rows) = (new DeclinedException(5, new TimeoutException()), new ValueCodec(Sys.Serialization, typeof(object)));
        var digits = new Holder<JObject>(new JObject { ["rate"] = 1m / 3 });

        Assert.Single(WarningsOf(() => rows.Encode(new Holder<Exception>(lossy))));
        var refusal = Assert.Throws<InvalidOperationException>(() => rows.Encode(new Holder<object[]>([lossy, digits])));
        Assert.Contains("another value", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Lossy_exception_in_a_state_is_reported_and_blocks_only_on_request()
    {
        var (losses, reports) = (new LossPolicy(), new List<string>());
        var state = new Holder<Exception>(new SocketException((int)SocketError.TimedOut));
        var loss = StateComparison.Find(state, Load<Holder<Exception>>(Save(state, 4)));

        losses.Attach(LossyStateHandling.Auto, isGroupChecked: true, reports.Add);
        losses.Enforce(loss);
        losses.EnforceLossless(loss);

        Assert.Contains("stored anyway", Assert.Single(reports), StringComparison.Ordinal);
        losses.Attach(LossyStateHandling.Block, isGroupChecked: true, reports.Add);
        Assert.Throws<LossyStateException>(() => losses.Enforce(loss));
    }

    [Fact]
    public void Object_that_a_library_exception_does_not_store_is_reported() => Assert.Contains(
        "does not keep its ValidationResult",
        LossOf(new ValidationException(new ValidationResult("Invalid", ["Amount"]), null, null)),
        StringComparison.Ordinal);

    [Fact]
    public void Library_exception_that_keeps_its_objects_is_no_loss() => Assert.All<Exception>(
        [
            new AggregateException(new TimeoutException("a"), new FormatException("b")), new ValidationException("Invalid"),
            new OperationCanceledException(new CancellationToken(canceled: true)), new ArgumentOutOfRangeException("amount", 5, "Too high"),
            new TaskCanceledException(Task.CompletedTask),
        ],
        exception => Assert.Null(LossOf(exception)));

    [Fact]
    public void Regex_keeps_its_timeout_unless_an_earlier_version_may_read_it()
    {
        var regex = new Regex("a", RegexOptions.IgnoreCase, TimeSpan.FromSeconds(2));
        var (sent, earlier) = (Sent(regex), Load<Holder<Regex>>(Replace(Save(new Holder<Regex>(regex), 4), " {", "{")).Value);

        Assert.Equal(("a", regex.Options, regex.MatchTimeout), (sent.ToString(), sent.Options, sent.MatchTimeout));
        Assert.Equal(("a", regex.Options, Regex.InfiniteMatchTimeout), (earlier.ToString(), earlier.Options, earlier.MatchTimeout));
        Assert.Null(Sent<Regex?>(null));
        using var mixedGroup = PayloadSession.Enter(new() { IgnoresComparers = true });
        Assert.Equal(Regex.InfiniteMatchTimeout, Sent(regex).MatchTimeout);
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void Delegate_cannot_be_stored(int format) => Assert.All<Func<int, int>>(
        [Math.Abs, number => number + format],
        function => Assert.ThrowsAny<Exception>(() => Read(Write(new Holder<Func<int, int>>(function), format))));

    [Fact]
    public void Message_is_neither_compared_by_replicas_nor_read_by_earlier_versions()
    {
        var (five, six) = (WriteCompared(new DeclinedException(5)), WriteCompared(new DeclinedException(6)));
        var unmarked = Replace(Save(new DeclinedException(5), 4), " {", "{");

        Assert.Equal(Json(ComparisonForm.OfJson(five)), Json(ComparisonForm.OfJson(six)));
        Assert.Equal("Code 0", Load<DeclinedException>(unmarked).Message);
        using var mixedGroup = PayloadSession.Enter(new() { IgnoresComparers = true });
        Assert.Equal("Code 0", Sent(new DeclinedException(5)).Message);
    }

    [Fact]
    public void Other_lost_content_of_an_exception_is_reported_but_does_not_fail_a_reply() => Assert.All<Exception>(
        [
            new DeclinedException(5, new TimeoutException()), new DeclinedException(5) { Data = { ["order"] = 7 } },
            new CapturingException(5),
        ],
        exception =>
        {
            var (reply, reported) = (new Holder<Exception>(exception), new List<StateLoss>());
            new LossGuard(ComparisonRule.Output, reported.Add).Verify(Sys.Serialization, reply, Write(reply, 4));

            Assert.Single(reported);
            Assert.NotNull(LossOf(exception));
        });

    [Fact]
    public void Lost_digits_in_a_document_are_refused_unless_losses_are_tolerated()
    {
        var reply = new Holder<JObject>(new JObject { ["rate"] = 1m / 3 });

        Assert.Throws<LossyStateException>(() => LossGuard.ForReplies(false).Verify(Sys.Serialization, reply, Write(reply, 4)));
        LossGuard.ForReplies(isTolerant: true).Verify(Sys.Serialization, reply, Write(reply, 4));
        Assert.Null(LossOf(new JObject { ["price"] = 19.90m }));
    }

    [Fact]
    public void Handles_that_survive_are_no_loss() => Assert.All(
        [
            LossOf(TestActor), LossOf<IActorRef>(ActorRefs.Nobody), LossOf(TestActor.Path), LossOf(TestActor.Path.Address),
            LossOf(Sys.ActorSelection("/user/../a*/**")), LossOf(TimeZoneInfo.Utc), LossOf(new Uri("http://a@localhost/b%20c#d")),
            LossOf(new Regex("a", RegexOptions.IgnoreCase)),
        ],
        static loss => Assert.Null(loss));

    [Fact]
    public void Handles_with_other_content_differ() => Assert.All<(object One, object Other)>(
        [
            (TestActor, ActorRefs.Nobody), (Sys.ActorSelection("/a"), Sys.ActorSelection("/b")), (Encoding.UTF8, Encoding.ASCII),
            (new Regex("a"), new Regex("a", RegexOptions.IgnoreCase)), (new Uri("http://localhost/#a"), new Uri("http://localhost/#b")),
            (new Func<int, int>(Math.Abs), new Func<int, int>(Math.Sign)),
            (new CultureInfo("") { NumberFormat = { CurrencySymbol = "EUR" } }, CultureInfo.InvariantCulture),
        ],
        static pair => Assert.NotNull(StateComparison.FirstLoss(pair.One, pair.Other)));

    private static Exception Thrown(Exception exception) => Record.Exception(new Action(() => throw exception))!;

    private byte[] WriteCompared(object reply) => UserPayload.Encode(
        Sys.Serialization, reply, RulesFor.Payload(PayloadUse.Reply, PayloadFormatVersion.Fourth) with { IsCompared = true });

    private T Sent<T>(T value) => ((Holder<T>)Read(Write(new Holder<T>(value), 4, PayloadUse.Request))!).Value;

    private string? LossOf<T>(T value) => StateComparison.FirstLoss(value, Load<Holder<T>>(Save(new Holder<T>(value), 4)).Value);

    private sealed record Holder<T>(T Value);

    private sealed class DeclinedException(int code, Exception? cause = null) : Exception($"Code {code}", cause);

    private sealed class InvalidFieldException(string name) : ArgumentException("Invalid", name);

    private sealed class PrefixedException(string message) : Exception($"Declined: {message}");

    private sealed class CapturingException(int number) : Exception
    {
        public int Code => number;
    }
}
