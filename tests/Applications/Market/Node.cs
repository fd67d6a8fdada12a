using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Persistence;
using ShardingEnvelope = Akka.Cluster.Sharding.ShardingEnvelope;

namespace Released;

/// <summary>One actor system, with its data in the folder of its name.</summary>
internal sealed class Node
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly Dictionary<string, IActorRef> _regions = [];

    // Small segments and short logs make the journal roll over and delete segments. Events are kept for ten years, so that the stored
    // folders give the same answers on any later day. The timeouts allow for a busy machine.
    private Node(string name, string hocon)
    {
        Name = name;
        System = ActorSystem.Create("shop", ConfigurationFactory.ParseString(hocon).WithFallback(ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = {{Environment.GetEnvironmentVariable("SMR_LOG") ?? "OFF"}}
              stdout-loglevel = OFF
              smr.node-name = {{name}}
              smr.group { feed.max-age = 3650 d, raft.trailing-entries = 4, trim-records = 8 }
              smr.group { request-timeout = 80 s, stuck-handler-report-after = 40 s, stuck-handler-timeout = 60 s }
              smr.region.transactions.lock-timeout = 30 s
              persistence {
                log { folder = "{{name}}", segment-size = 32 KiB }
                journal.plugin = "akka.persistence.journal.log"
                snapshot-store.plugin = "akka.persistence.snapshot-store.files"
                journal.smr {
                  event-adapters.tagger = "Released.Tagger, released"
                  event-adapter-bindings { "Released.Noted, released" = tagger }
                }
              }
            }
            """)).WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig));
    }

    /// <summary>The ports of the three members, the two sites and the restored node.</summary>
    public static int[] Ports { get; set; } = [];

    public string Name { get; }

    public ActorSystem System { get; }

    public Smr Smr => Smr.Get(System);

    /// <summary>Starts one of the shop's three members.</summary>
    public static Node Member(int number)
    {
        var members = string.Join(", ", Enumerable.Range(1, 3).Select(i => Address($"n{i}", i)));
        return new Node($"n{number}", $$"""
            {{Remoting(number)}}
            akka.extensions = ["Akka.Smr.Coordination.CoordinationProvider, Akka.Smr.Coordination"]
            akka.smr {
              persistence.journals = [journal, history]
              groups.till.members = [{{members}}]
              groups.depot.members = [{{members}}]
              groups.coordination.members = [{{members}}]
              groups.journal.members = [{{members}}]
              groups.history.members = [{{members}}]
              regions.accounts { members = [{{members}}], shards = 2, history = history }
              regions.orders { members = [{{members}}], shards = 2, state = disk, awake-aggregates = 4, beacon-interval = 1 s }
            }
            """).StartShop();
    }

    /// <summary>Starts a single node on empty storage from the backups.</summary>
    public static Node Restored() => new Node("restored", $$"""
        {{Remoting(6)}}
        akka.smr {
          region { members = [{{Address("restored", 6)}}], replicas = 1 }
          groups.till { members = [{{Address("restored", 6)}}], restore-from = "till.backup" }
          groups.depot { members = [{{Address("restored", 6)}}], restore-from = "depot.backup" }
          groups.journal { members = [{{Address("restored", 6)}}], restore-from = "journal.backup" }
          regions.accounts.restore-from = "regions.backup"
          regions.orders { restore-from = "regions.backup", state = disk }
        }
        """).StartShop();

    /// <summary>Starts the only node of the site east, which is the initial primary, or of the site west.</summary>
    public static Node Site(string site)
    {
        var number = site == "east" ? 4 : 5;
        var node = new Node(site, $$"""
            {{Remoting(number)}}
            akka.smr.groups.till.members = [{{Address(site, number)}}]
            akka.smr.site {
              name = {{site}}
              initial-primary = east
              nodes.east = [{{Address("east", 4)}}]
              nodes.west = [{{Address("west", 5)}}]
            }
            """);
        node.Smr.Start("till", Props.Create<Till>());
        return node;
    }

    /// <summary>Repeats a step until it returns true without an exception.</summary>
    public static async Task Until(string what, Func<Task<bool>> step)
    {
        using var timeout = new CancellationTokenSource(Patience);
        Exception? last = null;
        while (!timeout.IsCancellationRequested)
        {
            try
            {
                if (await step().WaitAsync(timeout.Token))
                    return;
            }
            catch (Exception failure)
            {
                last = failure is OperationCanceledException ? last : failure;
            }

            await Task.Delay(200);
        }

        throw new TimeoutException($"Waited in vain until {what}. {last?.Message}");
    }

    public Task<T> Ask<T>(string region, string id, object message) => _regions[region].Ask<T>(new ShardingEnvelope(id, message), Patience);

    public IActorRef Diary(string id, bool isReplicated) => System.ActorOf(Props.Create(() => new Diary(id, isReplicated)));

    /// <summary>Runs a transaction across both regions in a named session, and returns its outcome and replies.</summary>
    public async Task<string> Buy(long sequence, int price, int parcel)
    {
        var result = await Smr.Transaction("checkout", sequence)
            .Execute("accounts", "ann", new Book(-price, Payment.Card))
            .Execute("accounts", "bob", new Book(price, Payment.Card))
            .Execute("orders", "bought", new Pack(Parcel.Of(parcel)))
            .Commit();
        return result.IsDone
            ? $"Done {result.Reply<int>(0)} {result.Reply<int>(1)} {result.Reply<int>(2)}"
            : $"{result.Outcome} at {result.FailedStep}: {result.Detail}";
    }

    /// <summary>The names of all groups of a member.</summary>
    public async Task<string[]> Groups()
    {
        List<string> groups = ["till", "depot", "coordination", "journal", "history"];
        foreach (var region in _regions.Keys)
        {
            var slices = (await Smr.Region(region).Plan()).Value!.Slices;
            groups.AddRange(slices.Append(0).Distinct().Order().Select(shard => $"{region}.{shard}"));
        }

        return [.. groups];
    }

    /// <summary>Waits until each replica of a member is healthy and up to date, and returns their number.</summary>
    public async Task<int> AwaitHealthyReplicas()
    {
        var groups = await Groups();
        foreach (var group in groups)
        {
            await Until($"{group} is healthy", async () =>
                await Smr.Status(group) is { IsHealthy: true, Leader: not null, MissingEvents: 0 } status
                && status.AppliedIndex == status.CommitIndex);
        }

        return groups.Length;
    }

    private static string Address(string name, int number) => $"\"{name}=akka.tcp://shop@127.0.0.1:{Ports[number - 1]}\"";

    private static string Remoting(int number) => $$"""
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{Ports[number - 1]}} }
        """;

    private Node StartShop()
    {
        ReplicatedJournal.Get(System);
        Smr.Start("till", Props.Create<Till>());
        Smr.Start("depot", Props.Create<Depot>());
        _regions["accounts"] = Smr.StartAggregates("accounts", Props.Create<Account>(), effects: Props.Create<Printer>());
        _regions["orders"] = Smr.StartAggregates("orders", Props.Create<Order>());
        return this;
    }
}
