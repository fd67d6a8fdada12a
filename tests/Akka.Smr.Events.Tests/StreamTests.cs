using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Events.Tests;

/// <summary>Tests event streams on real nodes.</summary>
[Trait("Category", "Slow")]
public sealed class StreamTests
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Stream_continues_in_order_when_the_serving_node_stops()
    {
        await using var nodes = new Nodes();
        var half = new TaskCompletionSource();
        var reading = Read(nodes.Outside, Smr.Get(nodes.Outside).Events("accounts"), 300, happened =>
        {
            if (happened.SequenceNr == 100)
                half.SetResult();
        });
        await nodes.Move(1, 150);
        await half.Task.WaitAsync(ReadTimeout);
        await nodes.Kill(0);
        await nodes.Move(151, 150);

        var all = await reading;
        Assert.Equal(Enumerable.Range(1, 300), all.Select(happened => ((MoneyMoved)happened.Event).Amount));
        Assert.Equal(Enumerable.Range(1, 300).Select(number => Offset.Sequence(number)), all.Select(happened => happened.Offset));
        Assert.All(all, happened => Assert.Equal("accounts", happened.PersistenceId));

        // Resumes on a member from a saved offset. The event at that offset is not delivered again.
        var rest = await Read(nodes[1], Smr.Get(nodes[1]).Events("accounts", from: all[270].Offset), 29);
        Assert.Equal(272, rest[0].SequenceNr);
    }

    [Fact]
    [Trait("Category", "Quick")]
    public async Task Subscription_resumes_from_its_committed_offset_on_any_node()
    {
        await using var nodes = new Nodes();
        await nodes.Move(1, 10);
        var first = await Read(nodes.Outside, Smr.Get(nodes.Outside).EventsFor("accounts", "mailer"), 10);
        await Smr.Get(nodes.Outside).CommitEvents("accounts", "mailer", first[6].Offset);
        await nodes.Kill(0);

        var second = await Read(nodes[2], Smr.Get(nodes[2]).EventsFor("accounts", "mailer"), 3);
        Assert.Equal(8, second[0].SequenceNr);
        var refused = await Assert.ThrowsAsync<SmrCommandFailedException>(
            () => Smr.Get(nodes[2]).CommitEvents("accounts", "mailer", Offset.Sequence(11)));
        Assert.Contains("There is no event 11", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reading_trimmed_events_fails_and_reports_the_oldest_retained_event()
    {
        await using var nodes = new Nodes("max-bytes = 64 KiB");
        await nodes.Client.CommitEvents("slow", 0);
        await nodes.Move(1, 200);
        SmrEventsGoneException? late = null;
        while (late is null)
            late = await Record.ExceptionAsync(() => nodes.Client.ReadEvents(3)) as SmrEventsGoneException;

        var thrown = await Assert.ThrowsAsync<SmrEventsGoneException>(
            () => Read(nodes.Outside, Smr.Get(nodes.Outside).EventsFor("accounts", "slow"), 1));
        Assert.InRange(thrown.FirstLeft, late.FirstLeft, 200);
        var left = await Read(nodes.Outside, Smr.Get(nodes.Outside).Events("accounts"), 1);
        Assert.InRange(left[0].SequenceNr, thrown.FirstLeft, 200);
    }

    [Fact]
    public void Unsupported_offset_type_is_refused_immediately()
    {
        using var system = Akka.Actor.ActorSystem.Create("alone", """
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            akka.smr.groups.accounts.members = ["n1=akka.tcp://alone@127.0.0.1:1"]
            """);
        Assert.Throws<InvalidOperationException>(() => Smr.Get(system).Events("accounts"));
        Smr.Get(system).StartProxy("accounts");
        Assert.Throws<ArgumentException>(() => Smr.Get(system).Events("accounts", Offset.TimeBasedUuid(Guid.Empty)));
    }

    private static async Task<IReadOnlyList<EventEnvelope>> Read(
        Akka.Actor.ActorSystem system, Source<EventEnvelope, NotUsed> events, int count, Action<EventEnvelope>? seen = null) =>
        await events.Take(count).Select(happened =>
        {
            seen?.Invoke(happened);
            return happened;
        }).RunWith(Sink.Seq<EventEnvelope>(), system.Materializer()).WaitAsync(ReadTimeout);
}
