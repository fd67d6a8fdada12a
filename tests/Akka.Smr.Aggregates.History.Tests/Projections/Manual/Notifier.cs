using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.History.Tests.Projections.Manual;

public interface IBus
{
    Task Publish(string messageId, object message, CancellationToken cancellationToken);
}

public sealed class Notifier(IBus bus) : EventSubscriber("notifier", StartAt.Now)
{
    public override async Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
    {
        foreach (var e in events)
            await bus.Publish(messageId: e.Key, e.Event, cancellationToken);
    }
}
