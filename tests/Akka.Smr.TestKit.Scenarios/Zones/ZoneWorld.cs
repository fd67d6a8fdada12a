using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Observability;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Zones;

public sealed record Increment;

public sealed record Incremented(int Count);

public sealed record GetCount;

public sealed record Counted(int Count, string Replica);

/// <summary>A counter whose queries name the replica that answers.</summary>
public sealed class NamedCounter : StateMachineActor
{
    private int _count;

    public NamedCounter(string replica, int step)
    {
        Command<Increment>(_ =>
        {
            Publish(new Incremented(_count += step));
            return _count;
        });
        Query<GetCount>(_ => new Counted(_count, replica));
        Snapshot(() => _count, saved => _count = saved);
    }
}

/// <summary>
/// A simulated group whose nodes are in the zone that the first letter of their name gives. A name that ends in "w" is a witness, and one
/// that ends in "p" has only a proxy.
/// </summary>
internal sealed class ZoneWorld
{
    public const string Name = "counter";

    /// <summary>The one-way latency between zones.</summary>
    public static readonly TimeSpan Distance = TimeSpan.FromMilliseconds(20);

    private readonly SimulatedWorld _world;
    private readonly string[] _nodes;

    public ZoneWorld(SimulatedWorld world, string nodes, string group = "", Func<string, string>? ofNode = null)
    {
        (_world, _nodes) = (world, nodes.Split(' '));
        var members = _nodes.Where(static node => node[^1] != 'p')
            .Select(static node => $"\"{node}={SimulatedGroup.AddressOf(node)}{(node[^1] == 'w' ? " witness" : "")}\"");
        foreach (var node in _nodes)
        {
            world.AddNode(node, ConfigurationFactory.ParseString(ofNode?.Invoke(node) ?? "").WithFallback($$"""
                akka.loglevel = WARNING
                akka.smr {
                  node-name = {{node}}
                  zone = {{node[0]}}
                  random-seed = "{{world.Seed}}"
                  group { leader-zone-delay = 4 s, leader-zone-pause = 30 s }
                  group { {{group}} }
                  groups.{{Name}}.members = [{{string.Join(", ", members)}}]
                }
                """).WithFallback(SimulatedGroup.NodeSettings));
        }

        world.Network.Across([.. _nodes.GroupBy(static node => node[0]).Select(static zone => zone.ToList())]).Delay(Latency.Of(Distance));
        foreach (var node in _nodes)
            Start(node);
        world.RunUntil(() => Leaders.Count > 0, Seconds(30));
    }

    /// <summary>The members that have become the leader, in order.</summary>
    public List<string> Leaders { get; } = [];

    /// <summary>The logged warnings that mention <c>leader-zone</c> or <c>commit-quorum</c>.</summary>
    public List<string> Warnings { get; } = [];

    public string Leader => Leaders[^1];

    public SmrClient this[string node] => Smr.Get(_world[node].System).Client(Name);

    public static TimeSpan Seconds(double count) => TimeSpan.FromSeconds(count);

    public static IActorRef ReplicaOn(SimulatedWorld world, string node) =>
        ((ExtendedActorSystem)world[node].System).Provider.ResolveActorRef($"akka://sim/system/smr-replica-{Name}");

    /// <summary>Starts or restarts a node. A step other than 1 is changed code, with which the replica diverges.</summary>
    public void Start(string node, int step = 1)
    {
        var system = _world[node].Restart();
        var listener = system.ActorOf(Props.Create(() => new Listener(this, node)));
        system.EventStream.Subscribe(listener, typeof(SmrRoleChanged));
        system.EventStream.Subscribe(listener, typeof(Warning));
        if (node[^1] == 'p')
            Smr.Get(system).StartProxy(Name);
        else
            Smr.Get(system).Start(Name, Props.Create(() => new NamedCounter(node, step)));
    }

    public T Await<T>(Task<T> task) => _world.RunUntil(task, Seconds(60));

    public GroupStatus StatusOf(string node) => Await(this[node].Status());

    public void AwaitLeaderIn(char zone, double seconds = 15) => _world.RunUntil(() => Leader[0] == zone, Seconds(seconds));

    /// <summary>Runs the world, and fails if the leader changes.</summary>
    public void AssertLeaderStays(double seconds)
    {
        var before = Leaders.ToList();
        _world.RunFor(Seconds(seconds));
        Assert.Equal(before, Leaders);
    }

    /// <summary>Kills a node, and waits until another one leads.</summary>
    public void Kill(string node)
    {
        _world[node].Kill();
        _world.RunUntil(() => Leader != node, Seconds(10));
    }

    public void TransferTo(string node)
    {
        _world.RunFor(Seconds(1));
        Assert.True(Await(this[Leader].TransferLeadership(node)).IsDone);
        _world.RunUntil(() => Leader == node, Seconds(5));
    }

    /// <summary>Increments the counter through a node, and returns the command's log index.</summary>
    public long Write(string node)
    {
        var result = Await(this[node].Execute<int>(new Increment()));
        Assert.True(result.IsDone, result.Detail);
        return result.Index;
    }

    /// <summary>Returns the mean virtual time of consecutive writes through a node, after some that open its session.</summary>
    public TimeSpan TimeOfWrite(string node)
    {
        const int Writes = 10;
        for (var i = 0; i < 3; i++)
            Write(node);
        var start = _world.Now;
        for (var i = 0; i < Writes; i++)
            Write(node);
        return (_world.Now - start) / Writes;
    }

    /// <summary>The links between a node and all other members. Those to proxies are not included.</summary>
    public Links ToMembers(string node) => _world.Network.Across([node], [.. _nodes.Where(other => other != node && other[^1] != 'p')]);

    private sealed class Listener(ZoneWorld world, string node) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is SmrRoleChanged { Role: "Leader" })
                world.Leaders.Add(node);
            else if (message is Warning warning && $"{warning.Message}" is var text
                && (text.Contains("leader-zone", StringComparison.Ordinal) || text.Contains("commit-quorum", StringComparison.Ordinal)))
                world.Warnings.Add(text);
        }
    }
}
