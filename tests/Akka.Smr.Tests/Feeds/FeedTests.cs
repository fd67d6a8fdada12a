using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Tests.StateMachines;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Feeds;

/// <summary>Tests the events that a state machine publishes, on a single replica.</summary>
public sealed class FeedTests : MachineTest
{
    [Fact]
    public void Events_are_numbered_in_the_order_in_which_commands_publish_them()
    {
        var paper = Open();
        var update = Print(paper, new Print("a", 2), new Print("b"));
        Assert.Equal([(1, "a", 1), (2, "a", 2), (3, "b", 1)], EventsOf(update));
        Assert.Null(UpdateAfter(paper, Script.Command(new Print("nothing", 0))));
    }

    [Theory]
    [InlineData("refuses")]
    [InlineData("throws")]
    [Hazard(55)]
    public void Events_of_a_failed_command_are_discarded(string how)
    {
        var paper = Open();
        Print(paper, new Print("a"));
        Assert.Null(UpdateAfter(paper, Script.Command(new Print("never", 3, Fails: how))));

        // The rollback replayed the first command without publishing its event again.
        Assert.Equal([(1, "a", 1), (2, "b", 1)], EventsOf(Print(paper, new Print("b"))));
        Assert.Equal(2, paper.Value(new CountPrinted()));
    }

    [Fact]
    public void Chunk_boundaries_do_not_depend_on_command_batching()
    {
        var commands = Enumerable.Range(0, 60).Select(i => Script.Command(new Print($"{i}", 1 + (i % 3), 300 * (i % 20)))).ToArray();
        var (one, other) = (Open(), Open());
        one.Tell(new ApplyEntries(commands, WantReplies: false));
        var whole = one.Probe.ExpectMsg<EntriesApplied>().Feed!;
        var closed = new List<FilledChunk>();
        foreach (var command in commands)
            closed.AddRange(UpdateAfter(other, command)!.Closed);

        Assert.True(closed.Count > 3);
        Assert.Equal(whole.Closed.Select(filled => filled.Chunk), closed.Select(filled => filled.Chunk));
        Assert.Equal(whole.State.Closed, closed.Select(filled => filled.Chunk));
        Assert.All(closed, filled =>
            Assert.True(filled.Chunk.Describes(filled.Events.Span) && filled.Chunk.Length <= OpenChunk.MaxBytes));
        Assert.Equal(whole.State.Last, closed.Sum(filled => EventBytes.Count(filled.Events)) + whole.State.Open.Count);
        Assert.Equal(one.Digest(), other.Digest());
    }

    [Fact]
    public void Immutable_state_machine_publishes_events_and_keeps_its_state_across_feed_commands()
    {
        var counter = Start(Props.Create<Counter>());
        Assert.Equal(1L, counter.Reply(Script.Command(new Print("a"))));
        Assert.Equal(ReplyKind.Failed, counter.Apply(Script.Command(new Print("b", Fails: "refuses")))[0].Kind);
        Assert.Equal(1L, counter.Reply(Script.Command(new FeedCommand(FeedAction.Commit, "reader", 1))));
        var update = UpdateAfter(counter, Script.Command(new Print("c")))!;
        Assert.Equal([(1, "a", 1), (2, "c", 1)], EventsOf(update));
        Assert.Equal(2L, counter.Value(new CountPrinted()));
    }

    [Fact]
    public void Publishing_in_a_query_fails()
    {
        var counter = Start(Props.Create<Counter>());
        Assert.Contains("in a query", Text(counter.Ask(new Article("a", 1, ""))), StringComparison.Ordinal);
    }

    [Fact]
    public void Event_larger_than_a_chunk_fails_its_command()
    {
        var outcome = Assert.Single(Open().Apply(Script.Command(new Print("long", Length: OpenChunk.MaxBytes))));
        Assert.Equal(ReplyKind.Failed, outcome.Kind);
        Assert.Contains("the limit is", Text(outcome), StringComparison.Ordinal);
    }

    [Fact]
    public void Snapshot_includes_the_feed_and_a_restored_state_machine_continues_it()
    {
        var paper = Open();
        var before = paper.Capture(Script.Command(new Print("none", 0)) is { } first ? Applied(paper, first) : default);
        Assert.Equal(1, before[0][sizeof(int)]);
        for (var i = 0; i < 30; i++)
            Print(paper, new Print($"{i}", 2, 3000));
        ApplyFeedCommand(paper, new FeedCommand(FeedAction.Commit, "reader", 7));
        var at = Script.All[^1].Id;
        var pieces = paper.Capture(at);

        var other = Open();
        other.Tell(new RestoreSnapshot(MetaOf(at, pieces.Sum(piece => piece.Length)), other.Self));
        other.Serve(at, pieces);
        var restored = other.Probe.ExpectMsg<EntriesApplied>().Feed!;

        Assert.True(restored.IsRestored && restored.Closed.Count == 0 && restored.State.Closed.Count > 1);
        Assert.Equal((60, 7), (restored.State.Last, restored.State.Subscriptions["reader"]));
        var next = Script.Command(new Print("next", 30, 3000));
        var (here, there) = (UpdateAfter(paper, next)!, UpdateAfter(other, next)!);
        Assert.Equal(here.Closed.Select(filled => filled.Chunk), there.Closed.Select(filled => filled.Chunk));
        Assert.Equal(here.State.Open.Events.ToArray(), there.State.Open.Events.ToArray());
        Assert.Equal(paper.Digest(), other.Digest());
    }

    [Fact]
    public void Earlier_feed_state_is_not_changed_by_later_events()
    {
        var paper = Open();
        var first = Print(paper, new Print("a"));
        var bytes = first.State.Open.Events.ToArray();
        Print(paper, new Print("b", 40));
        Assert.Equal(bytes, first.State.Open.Events.ToArray());
        Assert.Equal([(1, "a", 1)], EventsOf(first));
    }

    [Fact]
    public void Subscriptions_start_at_the_first_retained_event_and_never_move_backwards()
    {
        var paper = Open();
        Print(paper, new Print("a", 50, 3000));
        Assert.Equal(0L, ApplyFeedCommand(paper, new FeedCommand(FeedAction.Subscribe, "slow", 0)));
        Assert.Equal(30L, ApplyFeedCommand(paper, new FeedCommand(FeedAction.Commit, "quick", 30)));
        Assert.Equal(30L, ApplyFeedCommand(paper, new FeedCommand(FeedAction.Commit, "quick", 20)));

        var firstLeft = (long)ApplyFeedCommand(paper, new FeedCommand(FeedAction.Trim, "", 30))!;
        Assert.InRange(firstLeft, 2, 31);
        Assert.Equal(firstLeft - 1, ApplyFeedCommand(paper, new FeedCommand(FeedAction.Subscribe, "late", 0)));
        Assert.Equal(0L, ApplyFeedCommand(paper, new FeedCommand(FeedAction.Subscribe, "slow", 0)));
        Assert.Equal(30L, ApplyFeedCommand(paper, new FeedCommand(FeedAction.Unsubscribe, "quick", 0)));
        Assert.Equal(firstLeft - 1, ApplyFeedCommand(paper, new FeedCommand(FeedAction.Subscribe, "quick", 0)));
    }

    [Theory]
    [InlineData("", 1, "1 to 256 bytes")]
    [InlineData("reader", 2, "There is no event 2")]
    public void Invalid_subscription_name_or_position_is_refused(string name, long sequence, string says)
    {
        var paper = Open();
        Print(paper, new Print("a"));
        var outcome = Assert.Single(paper.Apply(Script.Command(new FeedCommand(FeedAction.Commit, name, sequence))));
        Assert.Equal(ReplyKind.Failed, outcome.Kind);
        Assert.Contains(says, Text(outcome), StringComparison.Ordinal);
    }

    [Fact]
    public void Code_of_a_later_version_runs_the_feed_commands_of_the_active_one()
    {
        var paper = Start(Props.Create<SecondEdition>());

        Assert.Equal(0L, ApplyFeedCommand(paper, new FeedCommand(FeedAction.Subscribe, "reader", 0)));
    }

    private class FirstEdition : StateMachineActor
    {
        public FirstEdition()
        {
            Command<Print>(static print => print.Headline);
            Snapshot(static () => 0L, static _ => { });
        }
    }

    [StateMachineVersion(2)]
    private sealed class SecondEdition : FirstEdition
    {
        public SecondEdition() => Upgrade<long>(Props.Create<FirstEdition>(), static _ => { });
    }

    private sealed class Counter : StateMachineActor<long>
    {
        public Counter()
            : base(0)
        {
            Command<Print>((sum, print) =>
            {
                Publish(new Article(print.Headline, 1, ""));
                return (sum + 1, print.Fails is null ? sum + 1 : Fail(print.Fails));
            });
            Query<CountPrinted>((sum, _) => sum);
            Query<Article>((sum, article) =>
            {
                Publish(article);
                return sum;
            });
            Snapshot(sum => sum, saved => saved);
        }
    }

    private Replica Open() => Start(Props.Create<Newspaper>());

    private FeedUpdated Print(Replica paper, params Print[] prints)
    {
        paper.Tell(new ApplyEntries(prints.Select(print => Script.Command(print)).ToArray(), WantReplies: false));
        return paper.Probe.ExpectMsg<EntriesApplied>().Feed!;
    }

    private object? ApplyFeedCommand(Replica paper, FeedCommand command) => paper.Reply(Script.Command(command));

    private static EntryId Applied(Replica paper, Entry entry)
    {
        paper.Apply(entry);
        return entry.Id;
    }

    private static FeedUpdated? UpdateAfter(Replica paper, Entry entry)
    {
        paper.Tell(new ApplyEntries(new[] { entry }, WantReplies: false));
        return paper.Probe.ExpectMsg<EntriesApplied>().Feed;
    }

    private List<(long Sequence, string Headline, int Number)> EventsOf(FeedUpdated update)
    {
        var events = new List<(long, string, int)>();
        var (rest, sequence) = (update.State.Open.Events, update.State.Open.First);
        while (EventBytes.TryRead(ref rest, out _, out var payload))
        {
            var article = (Article)UserPayload.Decode(Sys.Serialization, payload)!;
            events.Add((sequence++, article.Headline, article.Number));
        }

        return events;
    }
}
