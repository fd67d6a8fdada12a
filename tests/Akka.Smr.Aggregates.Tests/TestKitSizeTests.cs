using System.Collections.Concurrent;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Extensibility;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.TestKitVerdictTests;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>The test kits refuse a large message only if the test's configuration gives its limit, and otherwise warn.</summary>
public sealed class TestKitSizeTests
{
    private const string Frame = "akka.remote.dot-netty.tcp.maximum-frame-size";
    private const string NotesType = "\"Akka.Smr.Aggregates.Tests.TestKitVerdictTests+Notes, Akka.Smr.Aggregates.Tests\"";

    private static readonly Note Large = new(new string('x', 150_000));

    [Fact]
    public async Task Aggregate_test_without_a_limit_accepts_large_messages_and_warns_once()
    {
        using var error = new CapturedError();
        var till = AggregateTest.Of<Till>("till");

        Assert.Equal(Large.Text, till.Ask(new Print(Large.Text.Length)).Reply);
        Assert.Empty(error.WarningsOf<Till>());
        Assert.Null(till.When(Large).Refusal);
        Assert.Null(till.When(Large).Refusal);
        Assert.Matches(@"Note has 15\d{4} bytes, but .*max-command-bytes may allow only 123520", Assert.Single(error.WarningsOf<Till>()));
        Assert.True((await AggregateTest.Transaction(("tills", till)).Execute("tills", "till", Large).Commit()).IsDone);
    }

    [Theory]
    [InlineData("akka.smr.group.max-command-bytes = 200 KiB")]
    [InlineData("akka.smr.region.group.max-command-bytes = 200 KiB, akka.smr.group.max-command-bytes = 1 KiB")]
    [InlineData("akka.smr.regions.tills.group.max-command-bytes = 200 KiB, akka.smr.region.group.max-command-bytes = 1 KiB")]
    [InlineData($"{Frame} = 200 KiB")]
    public async Task Aggregate_test_follows_the_limit_of_its_configuration(string settings)
    {
        using var system = ActorSystem.Create("limits", settings);
        var till = AggregateTest.Of<Till>("till", system);
        var tooLarge = new Note(new string('x', 250_000));

        Assert.Null(till.When(Large).Refusal);
        Assert.Null(till.Ask(new Print(250_000)).Refusal);
        Assert.Contains("max-command-bytes", till.When(tooLarge).Refusal, StringComparison.Ordinal);
        var result = await AggregateTest.Transaction(("tills", till)).Execute("tills", "till", tooLarge).Commit();
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.TooLarge), (result.Outcome, result.Rejection));
    }

    [Fact]
    public async Task Transaction_has_the_limit_of_the_region_that_it_names()
    {
        using var system = ActorSystem.Create(
            "limits", "akka.smr.regions { small.group.max-command-bytes = 2 KiB, large.group.max-command-bytes = 200 KiB }");
        var till = AggregateTest.Of<Till>("till", system);

        Assert.Equal(SmrOutcome.Rejected, (await Commit("small")).Outcome);
        Assert.Equal(SmrOutcome.Done, (await Commit("large")).Outcome);

        Task<TransactionResult> Commit(string region) => AggregateTest.Transaction((region, till)).Execute(region, "till", Large).Commit();
    }

    [Theory]
    [InlineData("", null)]
    [InlineData($"{Frame} = 128000b", null)]
    [InlineData("akka.smr.groups {}", null)]
    [InlineData("akka.smr.groups.a.max-command-bytes = 1000", null)]
    [InlineData("akka.smr.groups.\"a.b\".max-command-bytes = 200000", 200_000)]
    [InlineData("akka.smr.groups { a.max-command-bytes = 1000, b.max-command-bytes = 200000 }", 200_000)]
    [InlineData("akka.smr.groups { a.max-command-bytes = 200000, b.request-timeout = 1 s }", null)]
    [InlineData("akka.smr { groups.a.max-command-bytes = 1000, group.max-command-bytes = 2000 }", 2000)]
    [InlineData("akka.smr { groups.a.max-command-bytes = 3000, group.max-command-bytes = 2000 }", 3000)]
    [InlineData($"akka.smr.groups {{ b.max-command-bytes = 2000, a {{ state-machine = {NotesType}, max-command-bytes = 1000 }} }}", 1000)]
    [InlineData("akka.smr.groups.a { state-machine = \"Bank.Account, Bank\", max-command-bytes = 1000 }", null)]
    [InlineData($"{Frame} = 200000b, akka.smr {{ groups.a.max-command-bytes = 0, group.max-command-bytes = 2000 }}", 195_520)]
    [InlineData($"{Frame} = 200000b, akka.smr.group.sessions.max-name-bytes = 56", 195_720)]
    public void State_machine_has_the_largest_limit_of_the_groups_that_may_run_it(string settings, int? expected)
    {
        using var error = new CapturedError();
        var limit = TestSizeLimit.OfStateMachine(ConfigurationFactory.ParseString(settings), typeof(Notes));

        Assert.Null(limit.Judge("A command", expected ?? int.MaxValue));
        Assert.Equal(expected is not null, limit.Judge("A command", (expected ?? 0) + 1) is not null);
    }

    [Fact]
    public void Determinism_check_refuses_a_command_above_the_limit_of_its_group()
    {
        var refusal = Assert.Throws<DeterminismException>(
            static () => DeterminismCheck.Of(Props.Create<Notes>(), [Large], "akka.smr.groups.notes.max-command-bytes = 140000"));

        Assert.Contains("is 140000. If your nodes allow more, set akka.smr.groups.notes.", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("", 1)]
    [InlineData("akka.smr.groups.echo.max-command-bytes = 200 KiB", 0)]
    public void Determinism_check_accepts_a_large_command_and_reply_and_warns_without_a_limit(string settings, int warnings)
    {
        using var error = new CapturedError();

        DeterminismCheck.Of(Props.Create<Echo>(), [Large], settings.Length > 0 ? ConfigurationFactory.ParseString(settings) : null);

        Assert.Equal(warnings, error.WarningsOf<Echo>().Count);
    }

    internal sealed class Echo : StateMachineActor
    {
        private int _count;

        public Echo()
        {
            Command<Note>(note => $"{++_count} {note.Text}");
            Snapshot(() => _count, saved => _count = saved);
        }
    }

    /// <summary>Collects the lines of the standard error, to which tests of other classes may write too.</summary>
    private sealed class CapturedError : TextWriter
    {
        private readonly TextWriter _original = Console.Error;
        private readonly ConcurrentQueue<string> _lines = [];

        public CapturedError() => Console.SetError(this);

        public override Encoding Encoding => Encoding.UTF8;

        public List<string> WarningsOf<T>() =>
            [.. _lines.Where(static line => line.StartsWith($"Warning in the test of {typeof(T).Name}:", StringComparison.Ordinal))];

        public override void WriteLine(string? value) => _lines.Enqueue(value ?? "");

        protected override void Dispose(bool disposing)
        {
            Console.SetError(_original);
            base.Dispose(disposing);
        }
    }
}
