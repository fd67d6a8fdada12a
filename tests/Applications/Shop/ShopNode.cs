using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Coordination;
using Akka.Streams;
using Akka.Streams.Dsl;
using ShardingEnvelope = Akka.Cluster.Sharding.ShardingEnvelope;

namespace Released;

/// <summary>One of three members of the group "till", the region "carts" and the coordination group.</summary>
internal sealed class ShopNode
{
    /// <summary>The timeout of every request. Clients retry within it.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    private readonly IActorRef _carts;

    public ShopNode(string folder, int[] ports, int number)
    {
        Name = $"n{number}";
        var members = string.Join(", ", ports.Select((port, i) => $"\"n{i + 1}=akka.tcp://shop@127.0.0.1:{port}\""));
        System = ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            akka {
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{ports[number - 1]}} }
              extensions = ["Akka.Smr.Coordination.CoordinationProvider, Akka.Smr.Coordination"]
              smr.node-name = {{Name}}
              smr.groups.till.members = [{{members}}]
              smr.groups.coordination.members = [{{members}}]
              smr.regions.carts { members = [{{members}}], shards = 4, group.request-timeout = 80 s }
            }
            """).WithFallback(Storage(Path.Combine(folder, Name))));
        _carts = Smr.Get(System).StartAggregates("carts", Props.Create<Cart>());
        Smr.Get(System).Start("till", Props.Create<Till>());
    }

    public string Name { get; }

    public ActorSystem System { get; }

    public SmrClient Till => Smr.Get(System).Client("till");

    public Coordination Coordination => Coordination.Get(System);

    /// <summary>The embedded journal in a folder. Events are retained for ten years, so that stored folders do not expire.</summary>
    public static Config Storage(string folder) => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = ERROR
          smr.group { request-timeout = 80 s, feed.max-age = 3650 d }
          persistence {
            log.folder = "{{folder.Replace('\\', '/')}}"
            journal.plugin = "akka.persistence.journal.log"
            snapshot-store.plugin = "akka.persistence.snapshot-store.files"
          }
        }
        """).WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig);

    /// <summary>Adds an item with the price <c>cart + round</c>, idempotently, and returns the total after it.</summary>
    public Task<int> Add(int cart, int round) => AskCart(cart, new SmrCommand(new AddItem(cart + round), "shopper", round));

    public Task<int> Total(int cart) => AskCart(cart, new GetTotal());

    /// <summary>Reads the region's events from the start, and counts the carts whose events are numbered 1 to <c>rounds</c>.</summary>
    public async Task<int> CartsWithAllEvents(int carts, int rounds)
    {
        var events = await Smr.Get(System).AggregateEvents("carts").Take(carts * rounds)
            .RunWith(Sink.Seq<RegionEvent>(), System.Materializer()).WaitAsync(Timeout);
        return events.GroupBy(read => read.Happened.AggregateId)
            .Count(cart => cart.Select(read => (int)read.Happened.Sequence).SequenceEqual(Enumerable.Range(1, rounds)));
    }

    /// <summary>The prices in the till's events.</summary>
    public async Task<string> Sales() => string.Join(' ', (await Till.ReadEvents(after: 0)).Select(read => (int)((Sold)read.Event).Price));

    private Task<int> AskCart(int cart, object message) => _carts.Ask<int>(new ShardingEnvelope($"cart-{cart}", message), Timeout);
}
