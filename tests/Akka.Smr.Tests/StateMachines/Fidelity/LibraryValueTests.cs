using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.StateMachines.Fidelity;
using Akka.Smr.Tests.Serialization;
using Newtonsoft.Json.Linq;
using Xunit;

namespace Akka.Smr.Tests.StateMachines.Fidelity;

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
    public void Message_is_neither_compared_by_replicas_nor_read_by_earlier_versions()
    {
        CanonicalOrder.IsEnabled = true;
        var (five, six) = (Write(new DeclinedException(5), 4), Write(new DeclinedException(6), 4));
        CanonicalOrder.IsEnabled = false;
        var unmarked = Replace(Save(new DeclinedException(5), 4), " {", "{");

        Assert.Equal(Json(ComparisonForm.OfJson(five)), Json(ComparisonForm.OfJson(six)));
        Assert.Equal("Code 0", Load<DeclinedException>(unmarked).Message);
        using var mixedGroup = ComparerScope.IgnoreIf(true);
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

    private T Sent<T>(T value) => ((Holder<T>)Read(Write(new Holder<T>(value), 4, PayloadUse.Request))!).Value;

    private string? LossOf<T>(T value) => StateComparison.FirstLoss(value, Load<Holder<T>>(Save(new Holder<T>(value), 4)).Value);

    private sealed record Holder<T>(T Value);

    private sealed class DeclinedException(int code, Exception? cause = null) : Exception($"Code {code}", cause);

    private sealed class PrefixedException(string message) : Exception($"Declined: {message}");

    private sealed class CapturingException(int number) : Exception
    {
        public int Code => number;
    }
}
