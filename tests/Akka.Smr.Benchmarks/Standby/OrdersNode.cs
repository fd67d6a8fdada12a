using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;
using Akka.Smr.Benchmarks.Nodes;
using static System.FormattableString;

namespace Akka.Smr.Benchmarks.Standby;

/// <summary>A node of a region of customers, at either site.</summary>
internal sealed class OrdersNode : PlainNode
{
    // Enough to reach every shard.
    private const int MarkedAggregates = 16;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MarkerTimeout = TimeSpan.FromMinutes(1);
    private static readonly NodeCounters Counters = new();

    private readonly string _firstPeer;
    private readonly IActorRef _region;

    public OrdersNode(NodeOptions options)
        : base(options, StartRegion) => (_firstPeer, _region) = (options.PortsByName().Keys.First(), StartRegion(System));

    public override async Task<object> Answer(NodeRequest request) => request.Verb switch
    {
        Verb.Status => NodeStatus.Of(Name, _firstPeer),
        Verb.WriteMarker => await AskUntilSeen(request.Marker, new Marker(request.Marker)),
        Verb.AwaitMarker => await AskUntilSeen(request.Marker, new SmrQuery(new GetMarker(), ReadConsistency.Local)),
        Verb.Lag => (await Smr.Get(System).Site.Status()).Lag?.TotalMilliseconds ?? -1,
        Verb.Counters => Counters.Read(),
        _ => await base.Answer(request),
    };

    private static IActorRef StartRegion(ActorSystem system) =>
        Smr.Get(system).StartAggregates(NodeConfiguration.Region, Props.Create<Customer>());

    /// <summary>Repeats a request until its reply has this marker or a later one. Returns the time of that reply.</summary>
    private async Task<long> AskUntilSeen(long number, object message)
    {
        var (start, last) = (Stopwatch.GetTimestamp(), "");
        var envelope = new ShardingEnvelope(Invariant($"marker-{number % MarkedAggregates}"), message);
        while (Stopwatch.GetElapsedTime(start) < MarkerTimeout)
        {
            try
            {
                var seen = await _region.Ask<Marker>(envelope, AskTimeout);
                if (seen.Number >= number)
                    return Stopwatch.GetTimestamp();
                last = seen.ToString();
            }
            catch (Exception failure) when (failure is AskTimeoutException or SmrRejectedException or SmrUnknownOutcomeException)
            {
                last = failure.Message;
            }

            await Task.Delay(PollInterval);
        }

        var problems = Smr.Get(System).Site is { Settings.IsEnabled: true } site ? (await site.Status()).Problems : [];
        throw new TimeoutException(Invariant(
            $"Node {Name} has not seen marker {number} within {MarkerTimeout}. The last answer was: {last} {string.Join(' ', problems)}"));
    }
}
