using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Calls;
using Akka.Smr.Clients;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>Sends an erasure to its aggregate's shard, after the caller's earlier commands.</summary>
internal static class EraseCall
{
    public static Task<bool> Send(Smr smr, string region, string id, EraseAggregate command, CancellationToken cancellation)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        var running = RegionExtension.Of(smr.System).Find(region)
            ?? throw new InvalidOperationException(RegionExtension.NotStarted(region));
        var (_, caller, result) = smr.Client(running.Groups.NameOf(0)).NewCall<bool>(cancellation);
        running.Region.Tell(new RouteCall(Slices.Of(id), new AggregateMessage(id, command), caller), ActorRefs.NoSender);
        return result.ValueOrThrow(cancellation);
    }
}
