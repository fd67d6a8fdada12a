using Akka.Smr.Calls;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

public sealed record Receive(string Parcel);

public sealed class Arrivals(Smr smr) : EventSubscriber("arrivals", StartAt.Beginning)
{
    public override async Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
    {
        var depots = smr.Aggregates("depots");
        foreach (var e in events)
        {
            if (e.Event is not Scanned scanned)
                continue;
            var result = await depots.Execute(scanned.Depot, new Receive(e.AggregateId), new() { Key = e.Key }, cancellationToken);
            if (result.Failure != SmrFailure.Refused)
                result.ValueOrThrow();
        }
    }
}
