using Akka.Smr.Aggregates;
using Akka.Smr.Projections;

namespace SmrApp;

/// <summary>
/// Reacts to the events of all accounts, on one node at a time. It may get an event again after a failure, so pass the event's key to a
/// mail service or a broker as its idempotency key.
/// </summary>
public sealed class LargeWithdrawals(ILogger<LargeWithdrawals> log) : EventSubscriber("large-withdrawals", StartAt.Now)
{
    public override Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
    {
        foreach (var e in events)
        {
            if (e.Event is Withdrawn { Amount: >= 1000 })
                log.LogInformation("The event {Key} is a large withdrawal.", e.Key);
        }

        return Task.CompletedTask;
    }
}
