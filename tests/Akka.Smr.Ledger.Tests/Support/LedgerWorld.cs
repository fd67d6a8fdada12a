using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Ledger.Clients;
using Akka.Smr.Ledger.Store;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Product.Simulation.Machines;
using Akka.Smr.TestKit.Scenarios.Sites.Leases;
using Xunit;

namespace Akka.Smr.Ledger.Tests.Support;

/// <summary>A simulated ledger with the members n1, n2 and n3, and the client node p. It fails if inconsistent trees are signed.</summary>
internal sealed class LedgerWorld(SimulatedWorld world) : IDisposable
{
    public const string Name = "audit";

    public static readonly string[] Members = ["n1", "n2", "n3"];

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, LedgerClient> _clients = [];

    public SimulatedWorld World => world;

    public SignatureWatch Signatures { get; } = new();

    public LedgerPolicy Policy { get; set; } = PolicyOf("n1 n2 n3");

    /// <summary>The keys of the nodes that do not have the key of their own name.</summary>
    public Dictionary<string, SigningKey[]> Keys { get; } = [];

    public bool KeepsOrigin { get; set; }

    public string? OriginToEnd { get; set; }

    /// <summary>Three witnesses that know the keys of both sites. Only a policy that lists them makes use of them.</summary>
    public ModelWitness[] Witnesses { get; } =
        [.. "xyz".Select(static name => new ModelWitness($"{name}", PolicyOf("n1 n2 n3 e1 e2 e3 w1 w2 w3").Signers))];

    public string Settings { get; set; } = "";

    public Action<SimulatedNode>? OnStart { get; set; }

    public LedgerClient Client => this["p"];

    public LedgerClient this[string node] => _clients[node];

    public static void Run(Action<LedgerWorld> script, Action<LedgerWorld>? prepare = null, ulong seed = 1) =>
        SimulatedWorld.Run(seed, world =>
        {
            using var ledger = new LedgerWorld(world);
            prepare?.Invoke(ledger);
            ledger.AddNodes([.. Members, "p"], SimulatedSites.List(Members));
            ledger.Restart([.. Members, "p"]);
            ledger.RunFor(3);
            script(ledger);
            Assert.Empty(ledger.Signatures.Violations);
        });

    public void Dispose() => _folder.Dispose();

    public void AddNodes(string[] names, string members) => Array.ForEach(names, name => world.AddNode(
        name,
        ConfigurationFactory.ParseString($"""
            akka.actor.provider = remote
            akka.smr.random-seed = "{world.Seed}"
            akka.smr.group.members = {members}
            {Settings}
            """).WithFallback(SmrDefaults.Config)));

    public void Start(SimulatedNode node)
    {
        var (system, process) = ((ExtendedActorSystem)node.System, LedgerProcess.Of(node.System).Id);
        if (node.Name == "p")
        {
            _clients[node.Name] = ReplicatedLedgers.Get(system).Start(Name);
        }
        else
        {
            Smr.Get(system).Start(Name, Props.Create<LedgerMachine<Registry>>());
            var transport = new RaftTransport(system, Group(node.Name), TimeSpan.FromSeconds(4));
            var settings = new LedgerSettings(Policy, Keys.GetValueOrDefault(node.Name, [Key(node.Name)]))
            {
                KeepOrigin = KeepsOrigin,
                OriginToEnd = OriginToEnd,
                WitnessHttp = ModelWitness.Connect(system, Witnesses),
            };

            // A wrapped transport does not know the group's size, by which a majority for ending an origin is counted.
            transport.Member = LedgerMember.Start(system, OriginToEnd is null ? Signatures.Wrap(transport, process) : transport, settings);
            _clients[node.Name] = new LedgerClient(system, transport);
        }

        OnStart?.Invoke(node);
    }

    public SmrClient Group(string node) => Smr.Get(world[node].System).Client(Name);

    public void Kill(params string[] nodes) =>
        Array.ForEach([.. nodes.Where(name => world[name].State != NodeState.Down)], name => world[name].Kill());

    public void Restart(params string[] nodes)
    {
        Kill(nodes);
        foreach (var name in nodes)
        {
            world[name].Start();
            Start(world[name]);
        }

        RunFor(3);
    }

    public string Backup()
    {
        var file = Path.Combine(_folder.Path, $"{world.Now.Ticks}.backup").Replace('\\', '/');
        Await(Group("p").Backup(file));
        return file;
    }

    /// <summary>Starts all members with empty storage, from a backup or, if the name is empty, without one.</summary>
    public void Restore(string backup, long at = 0)
    {
        Kill(Members);
        foreach (var node in Members.Select(name => world[name]))
        {
            node.Reconfigure(
                ConfigurationFactory.ParseString($"akka.smr.groups.{Name} {{ restore-from = \"{backup}\", restore-at = {at} }}"));
            node.Disk.Wipe();
        }

        Restart(Members);
    }

    public List<VolumeImage> CopyVolumes() => [.. Members.Select(name => new VolumeImage(world[name].Disk))];

    public LedgerProof Append(string entry, string node = "p") => Await(this[node].Append(Bytes(entry)));

    public LedgerVerdict Submit(object transaction, SigningKey? client = null) => Await(Client.Submit(transaction, client));

    public string? WarningOf(string node) => Await(Group("p").StatusOf(new GroupMember(node, $"akka.tcp://sim@{node}:2552", "voter")))
        .PackageWarning;

    /// <summary>Audits the ledger, and returns the entries of the application or those of the ledger itself.</summary>
    public List<string> Entries(bool reserved = false, string node = "p")
    {
        List<ReadOnlyMemory<byte>> entries = [];
        Await(new LedgerVerifier(Policy).Audit(this[node], (_, entry) => entries.Add(entry)));
        return [.. entries.Where(one => LedgerEntry.IsReserved(one.Span) == reserved)
            .Select(static one => Encoding.UTF8.GetString(one.Span))];
    }

    public void RunFor(double seconds) => world.RunFor(TimeSpan.FromSeconds(seconds));

    public void Await(Task task) => world.RunUntil(task, Timeout);

    public T Await<T>(Task<T> task) => world.RunUntil(task, Timeout);
}
