using System.Collections.Immutable;
using Akka;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Persistence.Log;
using Akka.Serialization;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Retries;
using Akka.Streams;
using Akka.Streams.Dsl;
using static Released.Support;
using ShardingEnvelope = Akka.Cluster.Sharding.ShardingEnvelope;

namespace Released;

/// <summary>One actor system, with its data in the folder of its name.</summary>
internal class Host
{
    private static readonly Dictionary<string, int> Ports = new()
    {
        ["n1"] = 26451,
        ["n2"] = 26452,
        ["n3"] = 26453,
        ["survivor"] = 26454,
        ["replaced"] = 26455,
        ["left-out"] = 26456,
        ["held"] = 26460,
        ["from-backup"] = 26464,
        ["from-archive"] = 26464,
        ["abroad"] = 26466,
    };

    private readonly Dictionary<string, IActorRef> _regions = [];

    // Keys and events are kept for ten years, so that the stored folders give the same answers on any later day. The timeouts allow for a
    // busy machine.
    public Host(string name, string hocon, bool hasForeignNames = false)
    {
        Name = name;
        var config = SmrConfig.Parse(hocon).WithFallback(SmrConfig.Parse($$"""
            {{Logging}}
            akka {
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{Ports[name]}}, maximum-frame-size = 1100 KiB }
              smr {
                node-name = {{name}}
                group { feed.max-age = 3650 d, idempotency-key-retention = 3650 d, raft.trailing-entries = 4, trim-records = 8 }
                group { request-timeout = 80 s, stuck-handler-report-after = 40 s, stuck-handler-timeout = 60 s }
                region { transactions.lock-timeout = 30 s, beacon-interval = 1 s }
              }
              persistence {
                log { folder = "{{name}}", segment-size = 64 KiB }
                journal.plugin = "akka.persistence.journal.log"
                snapshot-store.plugin = "akka.persistence.snapshot-store.files"
                journal.smr.recovery-event-timeout = 90 s
              }
            }
            """)).WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig);
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        System = ActorSystem.Create("shop", hasForeignNames
            ? setup.And(NewtonSoftJsonSerializerSetup.Create(json => json.SerializationBinder = new ForeignNames()))
            : setup);
    }

    public string Name { get; }

    public ActorSystem System { get; }

    public Smr Smr => Smr.Get(System);

    public static string Addresses(params string[] names) =>
        $"[{string.Join(", ", names.Select(name => $"\"{name}=akka.tcp://shop@127.0.0.1:{Ports[name]}\""))}]";

    /// <summary>The only member of a till, which was held at level 7.</summary>
    public static Host Held() => new Host("held", $"akka.smr.groups.till.members = {Addresses("held")}").With<Till>("till");

    /// <summary>The only member of a depot, whose snapshot describes the type of its rows.</summary>
    public static Host Abroad(bool hasForeignNames) =>
        new Host("abroad", $"akka.smr.groups.depot.members = {Addresses("abroad")}", hasForeignNames).With<Depot>("depot");

    /// <summary>A member of the cluster that loses its majority, and is recovered.</summary>
    public static Host Forked(string name, string settings = "") => new Host(name, $$"""
        members = {{Addresses("survivor", "replaced", "left-out")}}
        akka.smr {
          group { {{settings}} }
          groups.till.members = ${members}
          regions.carts { members = ${members}, shards = 1, away-after = 5 s }
        }
        """).With<Till>("till").WithRegion<Basket>("carts");

    public Host With<TActor>(string group) where TActor : ActorBase, new()
    {
        Smr.Start(group, Props.Create<TActor>());
        return this;
    }

    /// <summary>Starts a group's only member on the folder of another host, as <c>DataFolder</c> of Akka.Hosting would.</summary>
    public Host WithFolderOf<TActor>(string group, string host) where TActor : ActorBase, new()
    {
        System.Settings.InjectTopLevelFallback(
            $"akka.persistence.smr.{group} {{ journal.folder = {host}, snapshot-store.folder = {host} }}");
        MemberAddress[] members = [new(host, $"akka.tcp://shop@127.0.0.1:{Ports[Name]}")];
        Smr.Start(GroupSettings.Create(group, System.Settings.Config) with { NodeName = host, Members = members }, Props.Create<TActor>());
        return this;
    }

    public Host WithRegion<TAggregate>(string region) where TAggregate : ActorBase, new()
    {
        _regions[region] = Smr.StartAggregates(region, Props.Create<TAggregate>());
        return this;
    }

    public Task<T> Ask<T>(string region, string id, object message) => _regions[region].Ask<T>(new ShardingEnvelope(id, message), Patience);

    public Task<IImmutableList<T>> All<T>(Source<T, NotUsed> source) => source.RunWith(Sink.Seq<T>(), System.Materializer());

    public Task<SmrResult<Slip>> AddWithKey(string group, int number) =>
        Smr.Client(group).ExecuteWithKey<Slip>(new Add(Parcel.Of(number)), $"key {number}");

    public Task<Slip> AddWithKey(string region, string id, int number) =>
        Ask<Slip>(region, id, new SmrKeyedCommand(new Add(Parcel.Of(number)), $"key {number}"));

    public async Task<Stock> State(string group, ReadConsistency consistency = ReadConsistency.Linearizable) =>
        (await Smr.Client(group).Query<Stock>(new GetState(), consistency)).ValueOrThrow();

    public Task UntilLevel(int level, params string[] groups) => Task.WhenAll(groups.Select(group =>
        Until($"{group} has level {level} on {Name}", async () =>
            await Smr.Status(group) is { Leader: not null } status && status.FeatureLevel >= level)));
}
