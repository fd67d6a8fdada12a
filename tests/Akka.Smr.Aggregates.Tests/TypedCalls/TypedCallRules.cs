using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.TypedCalls;

/// <summary>Versions, refusals and metadata of one aggregate, without a cluster.</summary>
[Collection(nameof(OneSystem))]
public sealed class TypedCallRules(OneSystem one)
{
    private static readonly AggregateCallOptions Create = new() { IfVersion = AggregateVersion.None };

    private readonly PageLog _log = new();

    [Fact]
    public void Command_runs_only_at_its_expected_version_and_sees_that_version()
    {
        var page = NewPage();
        Assert.Equal("none", page.When(new Edit("first"), Create).Reply);
        var first = page.Version;

        Assert.Equal($"{first}", page.When(new Edit("second"), new() { IfVersion = first }).Reply);

        Assert.All([Create, new() { IfVersion = first }], options =>
            Assert.Equal(SmrFailure.Conflict, page.When(new Edit("late"), options).Failure));
        Assert.Equal("second", page.Ask(new ReadPage()).Reply);
        page.When(new Delete());
        Assert.Equal("none", page.When(new Edit("again"), Create).Reply);
        Assert.Equal(SmrFailure.Conflict, page.When(new Edit("late"), new() { IfVersion = first }).Failure);
    }

    [Fact]
    public void Key_is_checked_before_the_version_and_a_conflict_leaves_it_unused()
    {
        var page = NewPage();
        var stale = new AggregateVersion(7, 7);
        Assert.Equal(SmrFailure.Conflict, page.When(new EditSlowly("text"), new() { Key = "k", IfVersion = stale }).Failure);

        var done = page.When(
            new EditSlowly("text"), new() { Key = "k", IfVersion = AggregateVersion.None, Metadata = { ["user"] = "ann" } });
        var retry = page.When(new EditSlowly("text"), new() { Key = "k", IfVersion = stale, Metadata = { ["user"] = "bob" } });

        Assert.Equal(("none ann", "none ann", 0), (done.Reply, retry.Reply, retry.Events.Count));
        Assert.Equal(["text"], _log.SlowEdits);
    }

    [Fact]
    public async Task Refusal_has_its_value_and_differs_from_an_exception_on_every_path()
    {
        var page = NewPage();
        foreach (var (size, expected) in new (int, (SmrFailure, object?))[]
            { (2, (SmrFailure.Refused, new NoPage("xx"))), (-1, (SmrFailure.Threw, null)), (13_000, (SmrFailure.Threw, null)) })
        {
            var (command, keyed) = (new Protest(size), new AggregateCallOptions { Key = $"{size}" });
            AggregateOutcome[] outcomes =
                [page.When(command), page.When(command, new()), page.When(command, keyed), page.When(command, keyed)];
            var transaction = await AggregateTest.Transaction(("pages", page)).WithIdempotencyKey("pages", "1", $"{size}")
                .Execute("pages", "1", command).Commit();

            Assert.All(outcomes, outcome => Assert.Equal(expected, (outcome.Failure, outcome.RefusalValue)));
            Assert.Equal(expected, (transaction.Failure, transaction.RefusalValue));
        }

        var query = page.Ask(new ReadPage());
        Assert.Equal(("no such page", SmrFailure.Refused, new NoPage("1")), (query.Refusal, query.Failure, query.RefusalValue));
        Assert.Equal(nameof(NoPage), page.When(new Protest(1)).Refusal);
        Assert.Contains("but the limit is 12288", page.When(new Protest(13_000)).Refusal, StringComparison.Ordinal);
        Assert.Equal(SmrFailure.Unspecified, page.When(new Edit("text")).Failure);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Current_works_in_command_handlers_but_not_in_event_handlers(bool decides)
    {
        var shard = NewShard(decides);
        Assert.Equal("none", shard.Run(new AggregateCommand("p", new Edit("first"))).Reply);
        Assert.Equal("1.1", shard.Run(new AggregateCommand("p", new Edit("second"))).Reply);

        var peek = shard.ResultOf(shard.Run(new AggregateCommand("p", new Peek())));
        var protest = shard.ResultOf(shard.Run(new AggregateCommand("p", new Protest(1))));

        Assert.StartsWith("An event handler cannot use Current()", peek.Detail, StringComparison.Ordinal);
        Assert.Equal((SmrFailure.Threw, SmrFailure.Refused, new NoPage("x")), (peek.Failure, protest.Failure, protest.RefusalValue));
    }

    [Fact]
    public void Shard_that_replicates_commands_refuses_a_typed_command_with_the_remedy_and_answers_a_typed_query()
    {
        var shard = NewShard(decides: false);
        shard.Run(new AggregateCommand("p", new Edit("first")));

        var command = shard.Run(new AggregateCommand("p", new Edit("second")) { Call = TypedCall.Unconditional }).Reply;
        var query = shard.Ask(new AggregateQuery("p", new ReadPage()) { WantsVersion = true }).Reply;

        Assert.Contains("ReplicateDecisions", Assert.IsType<TransactionReply>(command).Detail, StringComparison.Ordinal);
        Assert.Equal(new AggregateVersion(1, 1), Assert.IsType<TransactionReply>(query).Results[0].Version);
    }

    [Fact]
    public void Effect_that_is_given_up_passes_on_its_user_and_a_command_without_metadata_gives_its_work_none()
    {
        var shard = NewShard(decides: true);
        var metadata = new Dictionary<string, string> { ["user"] = "ann" };
        shard.Run(new AggregateCommand("p", new Publish()) { Call = TypedCall.Unconditional, Metadata = metadata });
        shard.Run(new AggregateCommand("q", new Publish()));

        Assert.Equal([2, null], shard.PendingEffects().Select(static effect => effect.Metadata?.Count));
        Assert.Equal("1.1 ann", shard.Run(new EffectGivenUp(shard.PendingEffects()[0], "no reply")).Reply);
    }

    [Theory]
    [InlineData("user", 1020, null)]
    [InlineData("user", 1021, "The metadata has 1025 bytes, but the limit is 1024")]
    [InlineData("", 1, "A key of the metadata is empty")]
    [InlineData("user", -1, "The metadata \"user\" is null")]
    public async Task Invalid_metadata_is_rejected_and_the_trace_does_not_count(string key, int length, string? error)
    {
        using var activity = new Activity("request").Start();
        var (page, value) = (NewPage(), length < 0 ? null! : new string('v', length));

        var single = page.When(new Edit("text"), new() { Metadata = { [key] = value } });
        var transaction = await AggregateTest.Transaction(("pages", page)).Execute("pages", "1", new Edit("text"))
            .WithMetadata(key, value).Commit();

        Assert.All([single.Refusal, transaction.Detail], detail => Assert.Equal(error, detail?[..error!.Length]));
    }

    [Fact]
    public void Event_with_or_without_metadata_can_be_part_of_a_command()
    {
        var happened = new AggregateEvent("p", 1, new Edited("text"));
        var described = happened with { Metadata = CallMetadata.Merge(null, [new("user", "ann")]) };

        Assert.Equal([0, 1], [NewPage().When(new Quote(happened)).Reply, NewPage().When(new Quote(described)).Reply]);
    }

    [Theory]
    [InlineData("12.3", "12.3")]
    [InlineData("\"12.3\"", "12.3")]
    [InlineData("\"none\"", "none")]
    [InlineData("12.0", null)]
    [InlineData("12", null)]
    [InlineData("1.2.3", null)]
    [InlineData("W/\"12.3\"", null)]
    [InlineData("\"", null)]
    [InlineData(null, null)]
    public void Version_is_parsed_from_its_text_or_an_entity_tag(string? text, string? expected) =>
        Assert.Equal(expected, AggregateVersion.TryParse(text, out var version) ? $"{version}" : null);

    private AggregateTest NewPage() => AggregateTest.Of(Props.Create(() => new Page(_log)));

    private InMemoryShard NewShard(bool decides) =>
        new(one.System, Props.Create(() => new Page(_log)), new ShardOptions()) { Decides = decides };
}
