using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Smr.Calls;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Checks the copies of an erased aggregate that are outside its state and its events.</summary>
[Hazard(108)]
public class PurgedCopiesTests
{
    private const string Secret = "Jane Roe, 12 Elm Street";

    // It follows the other region in the lock order, so it records the replies of their transactions.
    private const string Home = "orders";

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public async Task Purge_removes_only_the_replies_of_erased_aggregates_in_all_regions_and_keeps_their_outcomes(string directAppend)
    {
        await using var nodes = new HistoryNodes(1, "shards = 1, state = disk");
        nodes.Overrides = $$"""
            akka.persistence { log.format = segments, journal.log.direct-append = {{directAppend}} }
            akka.smr.regions.{{Home}} { members = [{{nodes.Member(1)}}], shards = 1, replicas = 1 }
            """;
        nodes.Start().Smr.StartAggregates(Home, Props.Create<Notebook>());
        await nodes.Send("jane", new Write(Secret));
        var (quote, complaint) = (new SmrCommand(new Quote(), "quote", 1), new SmrCommand(new Complain(), "complaint", 1));
        var checkout = nodes.Smr.Transaction("checkout", 1)
            .Query(HistoryNodes.Region, "jane", new Read()).Execute(Home, "o", new Write("x"));
        var refused = nodes.Smr.Transaction("refused", 1)
            .Execute(HistoryNodes.Region, "jane", new Complain()).Execute(Home, "o", new Close());
        Assert.Equal(Secret, await nodes.Retry(() => nodes.Ask<string>("jane", quote)));
        await Assert.ThrowsAsync<SmrCommandFailedException>(() => nodes.Retry(() => nodes.Ask<int>("jane", complaint)));
        var done = await Settle(checkout);
        Assert.Equal((Secret, Secret), (done.Reply<Pages>(0).Last, (await Settle(refused)).Detail));
        await nodes.Send("john", new Write("kept"));
        var keyed = new SmrKeyedCommand(new Quote(), "key");
        var unrelated = nodes.Smr.Transaction("checkout", 2).Query(HistoryNodes.Region, "john", new Read()).Query(Home, "o", new Read());
        Assert.Equal(Secret, await nodes.Retry(() => nodes.Ask<string>("jane", keyed)));
        await AssertRepliesOfJohn();
        await nodes.Send("john", new Write("later"));
        await nodes.History.Erase("jane", nodes.Deadline);

        var report = await nodes.Retry(() => nodes.History.Purge(nodes.Deadline));

        Assert.Empty(report.Remaining);
        Assert.Empty(nodes.FilesWith(Secret));
        Assert.Contains(report.OutOfReach, static text => text.StartsWith("Earlier backups", StringComparison.Ordinal));
        Assert.DoesNotContain(report.OutOfReach, static text => text.Contains("has no record of an export", StringComparison.Ordinal));
        var (retried, refusedAgain) = (await Settle(checkout), await Settle(refused));
        Assert.Equal((UnknownReason.UnreadableReply, done.Stamp), (retried.Unknown, retried.Stamp));
        Assert.Equal("It was done, but Purge has removed its replies.", retried.Detail);
        Assert.Equal((SmrOutcome.Failed, 0), (refusedAgain.Outcome, refusedAgain.FailedStep));
        Assert.Equal(1, (await Settle(nodes.Smr.Transaction("count", 1).Query(Home, "o", new Read()))).Reply<Pages>(0).Count);
        var withoutReply = await Assert.ThrowsAsync<SmrUnknownOutcomeException>(() => nodes.Ask<string>("jane", quote));
        var withoutReason = await Assert.ThrowsAsync<SmrCommandFailedException>(() => nodes.Ask<int>("jane", complaint));
        Assert.Equal(UnknownReason.UnreadableReply, withoutReply.Reason);
        Assert.DoesNotContain(Secret, withoutReason.Message + refusedAgain.Detail, StringComparison.Ordinal);
        var found = await nodes.Ask<SmrKeyOutcome>("jane", new SmrKeyLookup("key"));
        Assert.Equal((SmrKeyState.Done, false), (found.State, found.HasReply));
        await AssertRepliesOfJohn();

        async Task AssertRepliesOfJohn()
        {
            Assert.Equal("kept", (await Settle(unrelated)).Reply<Pages>(0).Last);
            Assert.Equal("kept", await nodes.Retry(() => nodes.Ask<string>("john", quote)));
            Assert.Equal("kept", await nodes.Retry(() => nodes.Ask<string>("john", keyed)));
        }
    }

    [Fact]
    public async Task Metadata_reaches_the_history_and_a_purge_removes_it_with_the_values_of_refusals()
    {
        await using var nodes = new HistoryNodes(1, "shards = 1").Start();
        await nodes.Send("john", new Write("plain"));
        var notes = nodes.Smr.Aggregates(HistoryNodes.Region);
        var metadata = new Dictionary<string, string> { ["user"] = Secret, ["a=b"] = "c=d", ["none"] = "" };
        Assert.Equal(1, (await notes.Execute<int>("jane", new Write("text", "tag"), new() { Metadata = metadata })).ValueOrThrow());
        Task<AggregateResult<object?>> Complain() => notes.Execute("jane", new ComplainOf(Secret), new() { Key = "key" });
        Assert.Equal(new Written(Secret), (await Complain()).RefusalValue);
        await nodes.Current();
        Assert.Equal(metadata, Assert.Single(await nodes.EventsOf("jane")).Metadata().ToDictionary());
        Assert.Empty(Assert.Single(await nodes.EventsOf("john")).Tags);
        Assert.Empty(await nodes.All(nodes.History.ReadJournal.CurrentEventsByTag($"smr-metadata:user={Secret}", Offset.NoOffset())));
        Assert.NotEmpty(nodes.FilesWith(Secret));
        await nodes.History.Erase("jane", nodes.Deadline);

        var report = await nodes.Retry(() => nodes.History.Purge(nodes.Deadline));

        Assert.Empty(report.Remaining);
        Assert.Empty(nodes.FilesWith(Secret));
        Assert.True(await Complain() is { Failure: SmrFailure.Refused, RefusalValue: null });
    }

    [Fact]
    public async Task Purge_removes_a_refusal_from_a_region_that_has_shared_no_successful_step_and_has_many_keys()
    {
        await using var nodes = new HistoryNodes(1, "shards = 1");
        nodes.Overrides = $"akka.smr.regions.{Home} {{ members = [{nodes.Member(1)}], shards = 1, replicas = 1 }}";
        nodes.Start().Smr.StartAggregates(Home, Props.Create<Notebook>());
        await nodes.Send("jane", new Write(Secret));
        AggregateTransaction Keyed(int key) => nodes.Smr.Transaction().WithIdempotencyKey(Home, "o", $"{key}").Query(Home, "o", new Read());
        foreach (var keys in Enumerable.Range(1, 2100).Chunk(300))
            await Task.WhenAll(keys.Select(key => Settle(Keyed(key))));
        var refused = Keyed(0).Execute(HistoryNodes.Region, "jane", new Complain());
        Assert.Equal(Secret, (await Settle(refused)).Detail);
        await nodes.History.Erase("jane", nodes.Deadline);

        Assert.Empty((await nodes.Retry(() => nodes.History.Purge(nodes.Deadline))).Remaining);

        Assert.Equal("It was refused. Purge has removed the reason.", (await Settle(refused)).Detail);
    }

    [Fact]
    public async Task Purge_is_not_complete_while_a_past_state_has_the_data()
    {
        const string Settings = "shards = 1, group.past-entries = 1000";
        await using var nodes = new HistoryNodes(1, Settings) { Effects = Props.Create<SilentWorker>() };
        nodes.Start();
        await nodes.Send("jane", new Write(Secret));
        await nodes.Send("jane", new Mail(Secret));
        await nodes.Send("other", new Mail("The effect of an aggregate that lives is not reported."));
        Assert.True((await nodes.Smr.Client("notes.1").TakeSnapshot()).IsDone);
        await nodes.History.Erase("jane", nodes.Deadline);

        var report = await nodes.Retry(() => nodes.History.Purge(nodes.Deadline));

        Assert.Contains("because past-entries is 1000", Assert.Single(report.Remaining), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Late_result_is_dropped_if_its_aggregate_was_erased_and_otherwise_keeps_no_purge_incomplete()
    {
        var mayReply = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var worker = Props.Create(() => new LateWorker(mayReply.Task));
        await using var nodes = new HistoryNodes(1, "shards = 1") { Effects = worker }.Start();
        await nodes.Send("jane", new Write(Secret));
        await nodes.Send("jane", new Mail(Secret));
        await nodes.Send("other", new Write("It only ends."));
        await nodes.Send("other", new Mail("Its result concerns no purge."));
        await nodes.Send("other", new Close());
        await nodes.History.Erase("jane", nodes.Deadline);
        mayReply.SetResult();
        var region = nodes.Smr.Region(HistoryNodes.Region);
        await Polling.Until("a result is set aside", () => region.GetSetAsideWork(), static report => report.Value?.Work.Count > 0);

        var report = await nodes.Retry(() => nodes.History.Purge(nodes.Deadline));

        Assert.Empty(report.Remaining);
        Assert.Equal("other", Assert.Single((await region.GetSetAsideWork()).Value!.Work).AggregateId);
    }

    [Fact]
    public async Task History_keeps_the_id_and_the_stamp_of_a_transaction()
    {
        await using var nodes = new HistoryNodes().Start();
        await nodes.Send("ann", new Write("alone"));
        var transfer = await Settle(nodes.Smr.Transaction("transfer", 1)
            .Execute(HistoryNodes.Region, "ann", new Write("debit", "red")).Execute(HistoryNodes.Region, "bob", new Write("credit")));
        await nodes.Current();
        await Polling.Until("the history has both events", OfTransfer, static events => events.Count == 2);

        var ofAnn = await nodes.EventsOf("ann");
        var (alone, debit) = (ofAnn[0], ofAnn[1]);

        Assert.All(await OfTransfer(), one => Assert.Equal((transfer.Id, transfer.Stamp), (one.TransactionId(), one.TransactionStamp())));
        Assert.Equal("red", debit.Tags[0]);
        Assert.Equal((null, 0, 0), (alone.TransactionId(), alone.TransactionStamp(), alone.Tags.Length));

        Task<IReadOnlyList<EventEnvelope>> OfTransfer() =>
            nodes.All(nodes.History.ReadJournal.CurrentEventsByTag(HistoryTransactions.TagOf(transfer.Id), Offset.NoOffset()));
    }

    private static Task<TransactionResult> Settle(AggregateTransaction transaction) => Polling.Until(
        "the transaction has an outcome", () => transaction.Commit(),
        static result => result.Outcome is SmrOutcome.Done or SmrOutcome.Failed || result.Unknown == UnknownReason.UnreadableReply);

    private sealed class LateWorker(Task mayReply) : UntypedActor
    {
        protected override void OnReceive(object message) => mayReply.PipeTo(Sender, success: static () => new Write(Secret));
    }

    private sealed class SilentWorker : UntypedActor
    {
        protected override void OnReceive(object message)
        {
        }
    }
}
