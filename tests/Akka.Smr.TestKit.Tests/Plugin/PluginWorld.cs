using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Akka.Smr.Observability;
using Akka.Smr.Runtime;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>Three nodes with replicas of one group and a fourth with only a proxy. All four run clients.</summary>
internal sealed class PluginWorld
{
    public const string Group = "store";
    public static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(20);

    private const int ClientsPerNode = 2;

    private readonly PluginScenario _scene;
    private readonly Dictionary<string, IActorRef> _groups = [];

    public PluginWorld(ulong seed, PluginScenario scene)
    {
        _scene = scene;
        World = new SimulatedWorld(seed, scene.KeepsText);
        foreach (var name in Names)
            World.AddNode(name, ConfigurationOf(name));
        Operator = new PluginOperator(this);
        Counter = new BoundedReadChecker(World);
    }

    /// <summary>The nodes with a replica.</summary>
    public static IReadOnlyList<string> Members { get; } = ["n1", "n2", "n3"];

    /// <summary>All nodes.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. Members, "n4"];

    public SimulatedWorld World { get; }

    public PluginOperator Operator { get; }

    public History History { get; } = new();

    public BoundedReadChecker Counter { get; }

    /// <summary>If true, clients send no more requests.</summary>
    public bool IsOver { get; set; }

    public void Start(SimulatedNode node, bool wiped = false)
    {
        var system = node.Restart(wiped);
        var listener = system.ActorOf(Props.Create(() => new Listener(node.Name, Operator.OnEvent)));
        foreach (var type in (Type[])[typeof(SmrMembershipChanged), typeof(SmrReplicaFaulted), typeof(SmrReplicaRecovered),
            typeof(ThisActorSystemQuarantinedEvent)])
            system.EventStream.Subscribe(listener, type);
        var isMember = Members.Contains(node.Name);
        var group = _groups[node.Name] = isMember
            ? Smr.Get(system).Start(Group, _scene.Machine(node.Name))
            : Smr.Get(system).StartProxy(Group);

        // A node with a second group sends its messages in batches.
        if (World.Seed % 3 == 1)
            Smr.Get(system).StartProxy(GroupSettings.Create(Group, system.Settings.Config) with { Name = "other" });
        for (var i = 0; i < ClientsPerNode; i++)
        {
            var session = $"{node.Name}-{World.Now.Ticks}-{i}";
            var random = World.RandomOf(session);
            system.ActorOf(
                Props.Create(() => new StoreClient(group, History, random, session, _scene.ClientsRepeatBlindly, () => !IsOver)));
        }

        var counterRandom = World.RandomOf($"{node.Name}-{World.Now.Ticks}-counter");
        system.ActorOf(Props.Create(() => new CounterClient(group, Counter, counterRandom, _scene.ClientsForgetBounds, () => !IsOver)));
    }

    public T AskGroup<T>(string node, object question) => World.RunUntil(_groups[node].Ask<T>(question), AskTimeout);

    /// <summary>Queries the counter as of a past log index.</summary>
    public SmrResult<StoreReply> AskPast(string node, long index) =>
        World.RunUntil(Smr.Get(World[node].System).Client(Group).Query<StoreReply>(new StoreCounter(), new StateAt(index)), AskTimeout);

    public T AskReplica<T>(string node, object question) => World.RunUntil(Replica(node).Ask<T>(question), AskTimeout);

    public void TellReplica(string node, object message) => Replica(node).Tell(message, ActorRefs.NoSender);

    private IActorRef Replica(string node) =>
        ((ExtendedActorSystem)World[node].System).Provider.ResolveActorRef($"akka://sim/system/{GroupPaths.Replica(Group)}");

    private Config ConfigurationOf(string name) => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = {{(_scene.KeepsText ? "INFO" : "WARNING")}}
          actor {
            serializers.store = "{{typeof(StoreSerializer).FullName}}, {{typeof(StoreSerializer).Assembly.GetName().Name}}"
            serialization-bindings {
              {{string.Join("\n      ", StoreTypes.Select(type => $"\"{type.FullName}, {type.Assembly.GetName().Name}\" = store"))}}
            }
          }
          smr {
            node-name = {{name}}
            random-seed = "{{World.Seed}}"
            groups.store {
              members = [
                "n1=akka.tcp://sim@n1:2552"
                "n2=akka.tcp://sim@n2:2552"
                "n3=akka.tcp://sim@n3:2552"
              ]
              read = {{_scene.ReadUnder(World.Seed).ToString().ToLowerInvariant()}}
              lease.duration = {{(_scene.ReadUnder(World.Seed) == ReadConsistency.Lease ? "1500 ms" : "0 s")}}
              raft { snapshot-after-entries = 60, trailing-entries = 10, sleep-after = {{(World.Seed % 4 == 1 ? "50 ms" : "0 s")}} }
              digest-interval-entries = {{(_scene.ComparesResults ? 100 : 0)}}
              past-entries = {{(World.Seed % 2 == 0 ? 0 : 100)}}
              snapshot-chunk-bytes = 1 KiB
              snapshot-window-chunks = 2
              storage-name = "{{(World.Seed % 5 < 2 ? Group : "")}}"
            }
          }
        }
        """).WithFallback(SimulatedGroup.NodeSettings);

    private static IEnumerable<Type> StoreTypes =>
        [typeof(StoreCommand), typeof(StoreFailure), typeof(StoreQuery), typeof(StoreRuns), typeof(StoreRaise), typeof(StoreRaised),
            typeof(StoreCounter), typeof(StoreReply), typeof(StoreRunsReply), typeof(StorePart)];

    private sealed class Listener(string node, Action<string, object> onEvent) : UntypedActor
    {
        protected override void OnReceive(object message) => onEvent(node, message);
    }
}
