using System.Security.Cryptography;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Names;
using Akka.Smr.TestKit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>A simulated node that is the only member of the region "accounts" and of the group "teller".</summary>
internal sealed class SingleNode
{
    private const string Members = """members = ["n1=akka.tcp://sim@n1:2552"]""";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly SimulatedWorld _world;
    private IActorRef _region = ActorRefs.Nobody;
    private IActorRef _group = ActorRefs.Nobody;

    public SingleNode(SimulatedWorld world)
    {
        _world = world;
        var config = ConfigurationFactory.ParseString(
            $$"""
            akka.loglevel = WARNING
            akka.smr.node-name = n1
            akka.smr.regions.accounts { shards = 2, replicas = 1 }
            akka.smr.regions.accounts.{{Members}}
            akka.smr.groups.teller.{{Members}}
            """);
        Node = world.AddNode("n1", config.WithFallback(SimulatedGroup.NodeSettings));
    }

    public SimulatedNode Node { get; }

    public string? FaultOfRegion => FaultOf("accounts.0");

    public string? FaultOfGroup => FaultOf("teller");

    /// <summary>Starts the node with this code, after killing it if it runs.</summary>
    public void Start(Props aggregate, Props actor)
    {
        var smr = Smr.Get(Node.Restart());
        _region = smr.StartAggregates("accounts", aggregate);
        _group = smr.Start("teller", actor);
        _world.RunFor(TimeSpan.FromSeconds(10));
    }

    public void Leave() => _world.RunUntil(Node.Leave(), Minute);

    public int AskRegion(object message) => _world.RunUntil(_region.Ask<int>(new ShardingEnvelope("a", message)), Minute);

    public int AskGroup(object message) => _world.RunUntil(_group.Ask<int>(message), Minute);

    /// <summary>Writes a backup without the client's file operations, which would leave the simulation's thread.</summary>
    public void BackUpGroup(string file)
    {
        var replica = Node.System.ActorSelection($"/system/{GroupPaths.Replica("teller")}");
        List<byte> bytes = [];
        ReadOnlyMemory<byte> cursor = default;
        do
        {
            var part = _world.RunUntil(replica.Ask<BackupPart>(new ReadBackup(cursor), Timeout.InfiniteTimeSpan), Minute);
            bytes.AddRange(part.Bytes.Span);
            cursor = part.Next;
        }
        while (!cursor.IsEmpty);
        File.WriteAllBytes(file, [.. bytes, .. SHA256.HashData(bytes.ToArray())]);
    }

    private string? FaultOf(string group) => _world.RunUntil(Smr.Get(Node.System).Status(group), Minute).Fault;
}
