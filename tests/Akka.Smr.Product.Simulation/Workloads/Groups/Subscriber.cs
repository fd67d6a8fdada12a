using Akka.Persistence.Query;
using Akka.Smr.Events;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Streams.Dsl;

namespace Akka.Smr.Product.Simulation.Workloads.Groups;

/// <summary>Reads a feed through a named subscription. It commits some events, and skips the others when they come again.</summary>
internal sealed class Subscriber(ClientPool clients, string group)
{
    private Subscription _current = new("", default);

    /// <summary>
    /// Opens the stream after an event, or with a new subscription. Returns null after a fork, because only the reader's own offset can
    /// then reveal that it has processed lost events.
    /// </summary>
    public Source<EventEnvelope, NotUsed>? Open(Host host, EventEnvelope? after, EventStreamOptions options)
    {
        var subscription = _current = after is null ? new Subscription($"reader-{clients.NextValue()}", clients.Now) : _current;
        var committed = subscription.Committed;
        return clients.HasForkedSince(subscription.CreatedAt)
            ? null
            : host.Smr.EventsFor(group, subscription.Name, options).SkipWhile(IsRepeated);

        bool IsRepeated(EventEnvelope read)
        {
            if (clients.HasForkedSince(subscription.CreatedAt))
                throw new SmrRejectedException(SmrRejection.Unavailable, "The subscription has resumed during a fork.");
            if (read.SequenceNr <= committed)
                clients.Run.Fail(Violations.Reader, $"{subscription.Name} got {read.SequenceNr} after its commit of {committed}.");
            return read.SequenceNr <= after?.SequenceNr;
        }
    }

    public void Processed(Host host, object read)
    {
        if (clients.Random.Chance(0.08))
            clients.Watch(Commit(host, _current, ((EventEnvelope)read).SequenceNr));
    }

    private async Task Commit(Host host, Subscription subscription, long sequence)
    {
        var result = await host.Smr.Client(group).CommitEvents(subscription.Name, sequence);
        clients.Run.Count($"commit of events {result.Outcome}");
        if (result.IsDone)
            subscription.Committed = Math.Max(subscription.Committed, sequence);
        else if (result.Outcome == SmrOutcome.Failed && clients.Run.Forks.Count == 0)
            clients.Run.Fail(Violations.UnexpectedError, $"{subscription.Name} cannot commit {sequence}: {result.Detail}");
    }

    private sealed record Subscription(string Name, TimeSpan CreatedAt)
    {
        public long Committed { get; set; }
    }
}
