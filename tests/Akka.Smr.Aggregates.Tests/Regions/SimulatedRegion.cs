using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Remote;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Clients;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>A region in a simulated world. n1, n2 and n3 bootstrap it, and other nodes can join later.</summary>
internal sealed class SimulatedRegion
{
    private const string Name = "orders";

    private readonly SimulatedWorld _world;
    private readonly SeededRandom _random;
    private readonly SortedDictionary<string, IActorRef> _refs = new(StringComparer.Ordinal);
    private readonly Queue<(string Node, ActorSystem System)> _quarantined = [];
    private (string Node, TimeSpan Until)? _restarting;

    public SimulatedRegion(SimulatedWorld world, int nodes, string more = "", string ofSystems = "")
    {
        (_world, _random) = (world, world.RandomOf("region"));
        Nodes = [.. Enumerable.Range(1, nodes).Select(static number => $"n{number}")];
        foreach (var node in Nodes)
            world.AddNode(node, ConfigurationFactory.ParseString(ofSystems).WithFallback(ConfigurationOf(node, more)));
    }

    public IReadOnlyList<string> Nodes { get; }

    /// <summary>The running nodes, each with its reference to the region.</summary>
    public IReadOnlyList<(string Node, IActorRef Region)> Refs =>
        [.. _refs.Where(pair => _world[pair.Key].State == NodeState.Running).Select(pair => (pair.Key, pair.Value))];

    /// <summary>The aggregate for nodes that are started from now on.</summary>
    public Props Aggregate { get; set; } = Props.Create<Ledger>();

    /// <summary>The effect handler. Null selects a handler that replies after three seconds.</summary>
    public Props? Effects { get; init; }

    /// <summary>Receives the events that the nodes publish, each with the node's name.</summary>
    public Action<string, SmrEvent>? Observer { get; init; }

    /// <summary>Is called at each start of a node, for example to start another region.</summary>
    public Action<ActorSystem>? OnStart { get; init; }

    /// <summary>Every effect attempt that the default handler received.</summary>
    public List<EffectCall> Calls { get; } = [];

    /// <summary>
    /// Starts a node with its stored data, or with an empty disk. Restarts the node if Akka.Remote quarantines it, as a real host must.
    /// </summary>
    public void Start(string node, bool wiped = false)
    {
        var system = StartWithoutRegion(node, wiped);
        if (Observer is { } observer)
            system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(node, observer))), typeof(SmrEvent));
        var settings = RegionSettings.Create(Name, system.Settings.Config);
        _refs[node] = Smr.Get(system).StartAggregates(
            settings, Aggregate, effects: Effects ?? Props.Create(() => new SlowEffectHandler(Calls)));
        OnStart?.Invoke(system);
        Action<object> onQuarantined = _ => _quarantined.Enqueue((node, system));
        system.EventStream.Subscribe(
            system.ActorOf(Props.Create(() => new Caller(onQuarantined))), typeof(ThisActorSystemQuarantinedEvent));
    }

    public ActorSystem StartWithoutRegion(string node, bool wiped = false)
    {
        _refs.Remove(node);
        var system = _world[node].Restart(wiped);
        var seed = Nodes.FirstOrDefault(other => other != node && _world[other].State == NodeState.Running, node);
        if (system.Settings.ProviderSelectionType is ProviderSelection.Cluster)
            Akka.Cluster.Cluster.Get(system).Join(Address.Parse(SimulatedGroup.AddressOf(seed)));
        return system;
    }

    /// <summary>Starts all nodes and waits until the region has bootstrapped.</summary>
    public SimulatedRegion StartAll()
    {
        foreach (var node in Nodes)
            Start(node);
        Until(static plan => plan.IsFounded, TimeSpan.FromMinutes(5));
        _world.RunFor(TimeSpan.FromSeconds(3));
        return this;
    }

    /// <summary>Adds a node that is no member, and does not start it.</summary>
    public SimulatedNode AddNode(string node, string settings) =>
        _world.AddNode(node, ConfigurationFactory.ParseString(settings).WithFallback(ConfigurationOf(node, "")));

    public void StartProxy(string node) => _refs[node] = Smr.Get(_world[node].Restart()).StartAggregatesProxy(Name);

    public void Kill(string node)
    {
        _refs.Remove(node);
        _world[node].Kill();
    }

    /// <summary>Kills all running nodes at once and restarts them.</summary>
    public void RestartAll()
    {
        var running = Refs.Select(static at => at.Node).ToList();
        running.ForEach(Kill);
        running.ForEach(node => Start(node));
    }

    /// <summary>Changes the port of all nodes, and their member lists, from their next start.</summary>
    public void MoveTo(int port)
    {
        var moved = ConfigurationFactory.ParseString(
            $"akka.remote.dot-netty.tcp.port = {port}\nakka.smr.regions.{Name}.members = {ListAt(port)}");
        foreach (var node in Nodes)
            _world[node].Reconfigure(moved);
    }

    public bool HasReplica(int group, string node) => Smr.Get(_world[node].System).HasReplica($"{Name}.{group}");

    /// <summary>If true, nodes are killed at random, one at a time, and restart with their stored data.</summary>
    public bool InjectsFaults { get; set; }

    public RegionClient Operator(string node) => Smr.Get(_world[node].System).Region(Name);

    /// <summary>Runs an admin operation on a running node, and retries it until it succeeds.</summary>
    public T RunAdmin<T>(Func<RegionClient, Task<SmrResult<T>>> operation)
    {
        var end = _world.Now + TimeSpan.FromMinutes(5);
        while (true)
        {
            RestartQuarantined();
            var answer = _world.RunUntil(operation(Operator(Refs[0].Node)), TimeSpan.FromMinutes(1));
            if (answer.IsDone)
                return answer.Value!;
            if (answer.Outcome == SmrOutcome.Failed || _world.Now > end)
                throw new InvalidOperationException($"{answer.Detail} {ReplicasOf(0)}");
            _world.RunFor(answer.RetryAfter);
        }
    }

    /// <summary>Runs the simulation until the plan satisfies the predicate.</summary>
    public RegionPlan Until(Predicate<RegionPlan> isRight, TimeSpan within)
    {
        var end = _world.Now + within;
        while (true)
        {
            var plan = RunAdmin(static region => region.Plan());
            if (isRight(plan))
                return plan;
            if (_world.Now > end)
                throw new TimeoutException(
                    $"Seed {_world.Seed}: the plan is still {string.Join("; ", plan.Groups.Select(Describe))}; "
                    + $"{string.Join("; ", plan.Handovers)}.");
            RunFor(TimeSpan.FromMilliseconds(500));
        }
    }

    /// <summary>Runs the simulation, and injects faults if they are enabled.</summary>
    public void RunFor(TimeSpan time)
    {
        for (var end = _world.Now + time; _world.Now < end;)
        {
            _world.RunFor(TimeSpan.FromMilliseconds(100));
            if (_restarting is { } restarting && _world.Now >= restarting.Until)
                EndFault();
            else if (_restarting is null && InjectsFaults && _random.Next(40) == 0)
                InjectFault();
        }
    }

    /// <summary>Restarts the node that was killed at random, if any.</summary>
    public void EndFault()
    {
        if (_restarting is { } restarting)
            Start(restarting.Node);
        _restarting = null;
    }

    // Called between admin operations, because an operation in progress on a restarted node would never complete.
    private void RestartQuarantined()
    {
        while (_quarantined.TryDequeue(out var next))
        {
            if (_world[next.Node].State == NodeState.Running && _world[next.Node].System == next.System)
                Start(next.Node);
        }
    }

    private void InjectFault()
    {
        var node = _random.Pick(Refs).Node;
        Kill(node);
        _restarting = (node, _world.Now + _random.Next(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(3)));
    }

    /// <summary>
    /// Sends a message to the region through a node, and invokes the callback when the reply arrives. The callback is never invoked if the
    /// node dies.
    /// </summary>
    public void Tell(string node, object message, Action<object> answered) =>
        _refs[node].Tell(message, _world[node].System.ActorOf(Props.Create(() => new Caller(answered))));

    /// <summary>
    /// Asks an aggregate through the given node, by default the first running one, and runs the simulation until the reply arrives.
    /// </summary>
    public T Ask<T>(string id, object message, string? node = null)
    {
        object? answer = null;
        Tell(node ?? Refs[0].Node, new ShardingEnvelope(id, message), found => answer = found);
        _world.RunUntil(() => answer is not null, TimeSpan.FromMinutes(1));
        return answer is Status.Failure failure ? throw failure.Cause : (T)answer!;
    }

    /// <summary>Returns the status of a group as reported by a node.</summary>
    public GroupStatus StatusOf(int group, string node) =>
        _world.RunUntil(Smr.Get(_world[node].System).Status($"{Name}.{group}"), TimeSpan.FromMinutes(1));

    /// <summary>Returns all events so far, in the order in which a projection receives them. No writes may be in progress.</summary>
    public List<AggregateEvent> Events(string? through = null)
    {
        var merger = new FeedMerger(new Dictionary<int, long>(), static _ => true);
        var shards = RunAdmin(static region => region.Plan()).Groups.Skip(1).Where(static group => !group.IsUnused);
        return [.. shards.SelectMany(shard => merger.Add(FeedOf(shard.Number, through ?? shard.Members[0]))).Select(
            static read => read.Happened)];
    }

    private FeedPage FeedOf(int shard, string node)
    {
        var feed = new FeedPage();
        while (PageOf(shard, node, after: feed.Events.Count).Events is { IsEmpty: false } events)
        {
            while (EventBytes.TryRead(ref events, out _, out var payload))
                feed.With(
                    new RegionEvent(
                        shard, feed.Events.Count + 1, (AggregateEvent)UserPayload.Decode(_world[node].System.Serialization, payload)!));
        }

        return feed;
    }

    private EventsPage PageOf(int group, string node, long after)
    {
        var caller = new TaskRequestCompletion<EventsPage>(TaskCreationOptions.None);
        Smr.Get(_world[node].System).Client($"{Name}.{group}").Proxy.Tell(new EventsRequest(after, caller), ActorRefs.NoSender);
        var answer = _world.RunUntil(caller.Result, TimeSpan.FromMinutes(1));
        return answer.IsDone ? answer.Value! : throw new InvalidOperationException(answer.Detail);
    }

    private string ReplicasOf(int number) => string.Join(
        ", ",
        from at in Refs
        where HasReplica(number, at.Node)
        let status = StatusOf(number, at.Node)
        select $"{at.Node} is {status.Role} among {string.Join(",", status.Members.Select(static member => member.Name))} "
            + $"({status.FaultKind})");

    private string Describe(RegionGroup group) =>
        $"{group.Number} on {string.Join(",", group.Members)} +{group.Joining} -{group.Leaving}: {ReplicasOf(group.Number)}";

    private static string ListAt(int port) =>
        $"""["n1=akka.tcp://sim@n1:{port}", "n2=akka.tcp://sim@n2:{port}", "n3=akka.tcp://sim@n3:{port}"]""";

    private Config ConfigurationOf(string node, string more) => ConfigurationFactory.ParseString($$"""
        akka.smr {
          node-name = {{node}}
          random-seed = "{{_world.Seed}}"
          regions.{{Name}} {
            members = {{ListAt(2552)}}
            shards = 2
            beacon-interval = 1 s
            away-after = 4 s
            replace-after = 15 s
            erase-after = 2 s
            {{more}}
          }
        }
        """).WithFallback(SimulatedGroup.NodeSettings);

    private sealed class SlowEffectHandler(List<EffectCall> calls) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            calls.Add((EffectCall)message);
            Context.System.Scheduler.ScheduleTellOnce(TimeSpan.FromSeconds(3), Sender, new Add(7), Self);
        }
    }

    private sealed class Listener(string node, Action<string, SmrEvent> observer) : UntypedActor
    {
        protected override void OnReceive(object message) => observer(node, (SmrEvent)message);
    }

    private sealed class Caller(Action<object> answered) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            answered(message);
            Context.Stop(Self);
        }
    }
}
