using System.Collections.Immutable;
using Akka;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Persistence.Query;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Persistence;
using Akka.Smr.Retries;
using Akka.Smr.Topics;
using Akka.Streams;
using Akka.Streams.Dsl;
using static Released.Support;
using ShardingEnvelope = Akka.Cluster.Sharding.ShardingEnvelope;

namespace Released;

/// <summary>One actor system, with its data in the folder of its name.</summary>
internal sealed class Node
{
    public const string Archive = "backups/_cluster.archive";

    public static readonly string[] Actors = ["till", "depot"], Regions = ["carts", "orders"];
    public static readonly string[] Groups =
        [.. Actors, "journal", "topics", "audit", "carts.0", "carts.1", "carts.2", "orders.0", "orders.1"];

    private readonly Dictionary<string, IActorRef> _regions = [];

    // Keys and events are kept for ten years, so that the stored folders give the same answers on any later day. The timeouts allow for a
    // busy machine.
    private Node(string name, int number, string members, string hocon, LedgerSettings ledger)
    {
        Name = name;
        System = ActorSystem.Create("shop", ConfigurationFactory.ParseString(hocon).WithFallback(ConfigurationFactory.ParseString($$"""
            {{Logging}}
            akka {
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{Ports[number - 1]}}, maximum-frame-size = 1100 KiB }
              remote.dot-netty.tcp.transport-class = "Akka.Remote.Sockets.SocketTransport, Akka.Remote.Sockets"
              smr {
                node-name = {{name}}
                group { feed.max-age = 3650 d, idempotency-key-retention = 3650 d, raft.trailing-entries = 4, trim-records = 8 }
                group { request-timeout = 80 s, stuck-handler-report-after = 40 s, stuck-handler-timeout = 60 s }
                region.transactions.lock-timeout = 30 s
                groups.till.members = [{{members}}]
                groups.depot.members = [{{members}}]
                groups.journal.members = [{{members}}]
                groups.topics.members = [{{members}}]
                groups.audit.members = [{{members}}]
                regions.carts { members = [{{members}}], shards = 2 }
                regions.orders { members = [{{members}}], shards = 1, state = disk, awake-aggregates = 4, beacon-interval = 1 s }
              }
              persistence {
                log { folder = "{{name}}", segment-size = 64 KiB }
                journal.plugin = "akka.persistence.journal.log"
                snapshot-store.plugin = "akka.persistence.snapshot-store.files"
                journal.smr {
                  recovery-event-timeout = 90 s
                  event-adapters.tagger = "Released.Tagger, released"
                  event-adapter-bindings { "Released.Noted, released" = tagger }
                }
              }
            }
            """)).WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig));
        Smr.Start("till", Props.Create<Till>());
        if (name == "n4")
            return;

        ReplicatedJournal.Get(System);
        ReplicatedTopics.Get(System);
        ReplicatedLedgers.Get(System).Start<Bank>("audit", ledger);
        Smr.Start("depot", Props.Create<Depot>());
        foreach (var region in Regions)
            _regions[region] = Smr.StartAggregates(region, Props.Create<Basket>());
    }

    /// <summary>The ports of n1 to n4, of the two restored nodes, and of the three Kafka listeners.</summary>
    public static int[] Ports { get; set; } = [];

    public string Name { get; }

    public ActorSystem System { get; }

    public TopicsClient Topics => ReplicatedTopics.Get(System).Client();

    public LedgerClient Ledger => ReplicatedLedgers.Get(System).Client("audit");

    public Smr Smr => Smr.Get(System);

    public SmrReadJournal Journal => PersistenceQuery.Get(System).ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier);

    /// <summary>Starts n1 to n4. The fourth is a member only of the till, whose commit quorum is changed to two of four.</summary>
    public static Node[] Members() => [.. UpTo(4).Select(number => new Node(
        $"n{number}", number, Addresses(3),
        $"akka.smr.groups.till.members = [{Addresses(4)}]\n{(number == 4 ? "" : KafkaAndArchive(number, seconds: 5))}",
        new LedgerSettings(LedgerPolicy.Load("client/audit.policy"), [Keys.Of($"n{number}")])))];

    /// <summary>Starts a member of a rolling upgrade, with a key file and stamps. A snapshot truncates its whole log.</summary>
    public static Node Member(int number, string hold, bool archives) => new(
        $"n{number}", number, Addresses(3), $"""
            {KafkaAndArchive(number, seconds: archives ? 1 : 0)}
            {UpgradeGroups(Addresses(3))}
            akka.smr.group.raft.trailing-entries = 0
            akka.smr.groups.till.tables.keys-above-bytes = 1 KiB
            akka.smr.regions.carts.past-states = 5 m
            akka.smr-upgrade.hold-feature-level = {hold}
            """,
        new LedgerSettings(Policy(quorum: 2), [Keys.Of($"n{number}")]));

    /// <summary>Starts one node from the backup and one from the archive. Their ledger has a later policy, with one new key.</summary>
    public static Node[] Restored(string archiveSettings, bool isOfUpgrade) =>
    [
        Restored("from-backup", 5, "restore-from = \"cluster.backup\"", isOfUpgrade),
        Restored("from-archive", 6, archiveSettings, isOfUpgrade),
    ];

    public static LedgerPolicy PolicyAfterRestore =>
        LedgerPolicy.Create("example.com/audit", 1, [Keys.Of("restored").PublicKey], version: 2);

    public static LedgerPolicy Policy(int quorum) =>
        LedgerPolicy.Create("example.com/audit", quorum, UpTo(3).Select(i => Keys.Of($"n{i}").PublicKey));

    public async Task ResumeRegions()
    {
        foreach (var region in Regions)
            await Until($"{region} resumes", async () => (await Smr.Region(region).ResumeAfterRestore()).ValueOrThrow());
    }

    public Task<T> Ask<T>(string region, string id, object message) => _regions[region].Ask<T>(new ShardingEnvelope(id, message), Patience);

    public Task<IImmutableList<T>> All<T>(Source<T, NotUsed> source) => source.RunWith(Sink.Seq<T>(), System.Materializer());

    public Task<SmrResult<Slip>> AddWithKey(string group, int number) =>
        Smr.Client(group).ExecuteWithKey<Slip>(new Add(Parcel.Of(number)), $"key {number}");

    public Task<Slip> AddWithKey(string region, string id, int number) =>
        Ask<Slip>(region, id, new SmrKeyedCommand(new Add(Parcel.Of(number)), $"key {number}"));

    /// <summary>Runs a transaction across both regions. By its number, it has a key in memory, a key on disk, or a session.</summary>
    public async Task<string> Buy(int number, int? parcel = null)
    {
        var transaction = number % 3 == 0
            ? Smr.Transaction("checkout", number)
            : Smr.Transaction().WithIdempotencyKey(Regions[number % 3 - 1], "payer", $"buy {number}");
        var add = new Add(Parcel.Of(parcel ?? number));
        var result = await transaction.Execute("carts", "bought", add).Execute("orders", "bought", add).Commit();
        return result.IsDone ? $"{result.Reply<Slip>(0)} {result.Reply<Slip>(1)}" : $"{result.Outcome}";
    }

    /// <summary>Copies the till's events to a topic and the ledger, the carts' events to a topic, and one topic to another.</summary>
    public void StartCopying()
    {
        _ = Topics.ExportEvents("till", "sales", e => new TopicRecord("sales", "till", Bytes($"{((Added)e.Event).Parcel.Number}")));
        _ = Topics.ExportAggregateEvents(
            "carts", "carted", e => new TopicRecord("carted", e.AggregateId, Bytes($"{((Added)e.Event).Parcel.Number}")));
        _ = Topics.Process("sales", "billing", record => [new TopicRecord("invoices", record.Key, record.Value)]);
        _ = Ledger.Follow("till", e => Bytes($"sold {((Added)e.Event).Parcel.Number}"));
    }

    public Task UntilCopied(int number) => Until($"parcel {number} is copied", async () =>
        (await Values("invoices")).Contains($"{number}") && (await Values("carted", "ann")).Contains($"{number}")
        && await Ledger.ProveEvent(Bytes($"sold {number}")) is not null);

    public async Task<string[]> Values(string topic, string? key = null, TopicPosition? from = null) =>
        [.. (await All(Topics.ReadCurrent(topic, from))).Where(record => key is null || record.KeyText == key)
            .Select(record => Text(record.Value))];

    /// <summary>Sends a batch of the Kafka producer to the topics' leader.</summary>
    public async Task<string> Click(int sequence)
    {
        var answer = "";
        await Until("the leader answers", async () =>
            (answer = await Load<Producer>("producer").Send(await KafkaPort(), sequence)) is not ("error 6" or "error 7"));
        return answer;
    }

    public async Task<int> KafkaPort() => Ports[5 + int.Parse((await Topics.Status()).Leader![1..])];

    private static Node Restored(string name, int number, string source, bool isOfUpgrade) => new(
        name, number, Address(name, number), $$"""
            akka.smr { region.replicas = 1, group { {{source}} } }
            {{(isOfUpgrade ? UpgradeGroups(Address(name, number)) : "")}}
            """,
        new LedgerSettings(PolicyAfterRestore, [Keys.Of("restored")]));

    /// <summary>The groups that the stored data lacks.</summary>
    private static string UpgradeGroups(string members) => $$"""
        akka.smr {
          groups { coordination.members = [{{members}}], desk.members = [{{members}}] }
          regions.bookings { members = [{{members}}], shards = 1 }
          projections.takeover-after = 3 s
        }
        """;

    private static string KafkaAndArchive(int number, int seconds) => $$"""
        akka.extensions = ["Akka.Smr.Topics.Kafka.KafkaListenerProvider, Akka.Smr.Topics.Kafka"]
        akka.smr.topics.kafka.port = {{Ports[5 + number]}}
        akka.smr.backup { directory = "backups", interval = 30 d, archive-interval = {{seconds}} s }
        """;

    private static string Addresses(int count) => string.Join(", ", Enumerable.Range(1, count).Select(i => Address($"n{i}", i)));

    private static string Address(string name, int number) => $"\"{name}=akka.tcp://shop@127.0.0.1:{Ports[number - 1]}\"";
}
