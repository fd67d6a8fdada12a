using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Smr.Aggregates;
using Akka.Smr.Coordination;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Persistence;
using Akka.Smr.Topics;
using static Released.Support;

namespace Released;

/// <summary>A node of the main cluster, or one that restores it.</summary>
internal sealed class Node : Host
{
    public static readonly string[] Regions = ["carts", "orders"];
    public static readonly string[] Lasting = ["till", "journal", "coordination", "topics", "audit", "notary"];
    public static readonly string[] Groups =
        [.. Lasting, "depot", "carts.0", "carts.1", "carts.2", "orders.0", "orders.1", "shelves.0", "shelves.1"];

    private Node(string name, bool hasKiosk, string members, int etcdPort, string hocon, SigningKey[] keys)
        : base(name, Settings(hasKiosk, members, etcdPort) + hocon)
    {
        Etcd = new Etcd(etcdPort);
        With<Till>("till").WithRegion<Basket>("carts");
        ReplicatedJournal.Get(System);
        ReplicatedTopics.Get(System);
        ReplicatedLedgers.Get(System).Start<Bank>("audit", Ledger("audit", keys));
        ReplicatedLedgers.Get(System).Start("notary", Ledger("notary", keys));
        With<Depot>("depot").WithRegion<Basket>("orders").WithRegion<Shelf>("shelves");

        // The application had removed this group before it took the backup.
        if (hasKiosk)
            With<Till>("kiosk");
    }

    public Etcd Etcd { get; }

    public Coordination Store => Coordination.Get(System);

    public TopicsClient Topics => ReplicatedTopics.Get(System).Client();

    public LedgerClient Audit => ReplicatedLedgers.Get(System).Client("audit");

    public LedgerClient Notary => ReplicatedLedgers.Get(System).Client("notary");

    public SmrReadJournal Journal => PersistenceQuery.Get(System).ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier);

    /// <summary>
    /// Returns n1 to n3. The first two move the till's keys to a key file, and n3 keeps them in memory. It starts first, so that it replays
    /// its own log before a leader could offer it a snapshot.
    /// </summary>
    public static Node[] Members() => [.. UpTo(3).Reverse().Select(number => new Node(
        $"n{number}", hasKiosk: true, Addresses("n1", "n2", "n3"), 26460 + number, $$"""
            akka.extensions = ["{{Etcd.Extension}}", "Akka.Smr.Topics.Kafka.KafkaListenerProvider, Akka.Smr.Topics.Kafka"]
            akka.smr {
              topics.kafka { port = {{26456 + number}}, max-transaction-timeout = 1 d }
              groups.till.tables.keys-above-bytes = {{(number == 3 ? "0" : "1 KiB")}}
              backup { directory = "backups", interval = 30 d, archive-interval = 5 s }
            }
            """,
        [Keys.Of($"n{number}")])).Reverse()];

    /// <summary>Starts a single node on empty storage, with the ledger keys of all members.</summary>
    public static Node Restored(string name, string settings) => new(
        name, hasKiosk: false, Addresses(name), 26465,
        $"akka.extensions = [\"{Etcd.Extension}\"]\nakka.smr {{ region.replicas = 1, group {{ {settings} }} }}",
        [.. UpTo(3).Select(number => Keys.Of($"n{number}"))]);

    public IActorRef Diary(string id) => System.ActorOf(Props.Create(() => new Diary(id)));

    public async Task<int> KafkaPort() => 26456 + int.Parse((await Topics.Status()).Leader![1..]);

    public async Task<string[]> Values(string topic) => [.. (await All(Topics.ReadCurrent(topic))).Select(record => Text(record.Value))];

    /// <summary>Runs a transaction across a region in memory and one on disk.</summary>
    public Task<TransactionResult> Buy(int number) => Smr.Transaction().WithIdempotencyKey("orders", "bought", $"buy {number}")
        .Execute("carts", "bought", new Add(Parcel.Of(number))).Execute("orders", "bought", new Add(Parcel.Of(number))).Commit();

    /// <summary>The audit keeps its origin. The notary has ended its first origin, and has a witness.</summary>
    private static LedgerSettings Ledger(string name, SigningKey[] keys) =>
        name == "audit" ? new(LedgerPolicy.Load("client/audit.policy"), keys) { KeepOrigin = true }
        : new(LedgerPolicy.Load("client/notary-2.policy"), keys)
        {
            OriginToEnd = LedgerProof.Load("client/notary-0.proof").Checkpoint.Origin,
            WitnessHttp = new HttpMessageInvoker(new Witness()),
        };

    private static string Settings(bool hasKiosk, string members, int etcdPort) => $$"""
        akka.smr {
          {{string.Join('\n', Lasting.Select(group => $"groups.{group}.members = {members}"))}}
          {{(hasKiosk ? $"groups.kiosk.members = {members}" : "")}}
          groups.depot.members = {{members}}
          coordination.etcd.port = {{etcdPort}}
          regions.carts { members = {{members}}, shards = 2, past-states = 5 m }
          regions.orders { members = {{members}}, shards = 1, state = disk, past-states = 5 m, max-past-state-bytes = 16 MiB }
          regions.shelves { members = {{members}}, shards = 1 }
        }

        """;
}
