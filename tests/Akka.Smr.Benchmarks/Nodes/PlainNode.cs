using Akka.Actor;
using Akka.Smr.Benchmarks.Load;

namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>A typical actor system that runs clients, without the plugin.</summary>
internal class PlainNode : INode
{
    private static readonly TimeSpan LeavingTime = TimeSpan.FromSeconds(15);
    private readonly LoadGenerator _load;

    /// <summary>Several plain nodes form a cluster, as the nodes of a group do.</summary>
    public PlainNode(NodeOptions options)
        : this(options, static _ => ActorRefs.Nobody)
    {
        if (options.PortsByName().Count > 1)
            JoinPeers(System, options);
    }

    /// <param name="options">The startup options.</param>
    /// <param name="startGroup">Starts the group in the actor system and returns its ref.</param>
    protected PlainNode(NodeOptions options, Func<ActorSystem, IActorRef> startGroup)
    {
        Name = options.Name;
        System = ActorSystem.Create(NodeOptions.SystemName, NodeConfiguration.Of(options));
        System.ActorOf(Props.Create(() => new Echo()), Echo.Name);
        _load = new LoadGenerator(System, startGroup(System));
    }

    protected string Name { get; }

    protected ActorSystem System { get; }

    protected List<IActorRef> FurtherGroups => _load.FurtherGroups;

    public virtual async Task<object> Answer(NodeRequest request)
    {
        switch (request.Verb)
        {
            case Verb.Status:
                return NodeStatus.Of(Name, leader: "n1");
            case Verb.Start:
                _load.Start(request.Workload!);
                return true;
            case Verb.Stop:
                _load.Stop();
                return true;
            case Verb.Sample:
                return _load.Sample();
            case Verb.Write:
                await _load.WriteOnce(request.Workload!);
                return true;
            case Verb.Reach:
                await _load.ReachAll(request.Workload!);
                return true;
            case Verb.Activate:
                await _load.ActivateAll(request.Workload!);
                return true;
            case Verb.TakeSnapshot:
                if (System.TryGetExtension<Smr>(out var smr))
                    await Task.WhenAll(smr.Groups.Where(group => group.HasReplica).Select(group => smr.Client(group.Name).TakeSnapshot()));
                return true;
            case Verb.Memory:
                return MemorySample.Take();
            default:
                throw new InvalidDataException($"{request.Verb} is unknown to {GetType().Name}.");
        }
    }

    protected static void JoinPeers(ActorSystem system, NodeOptions options) =>
        Akka.Cluster.Cluster.Get(system).JoinSeedNodes(
            options.PortsByName().Values.Select(port => Address.Parse(NodeOptions.AddressAt(port))));

    public async ValueTask DisposeAsync()
    {
        _load.Stop();
        await CoordinatedShutdown.Get(System).Run(CoordinatedShutdown.ClrExitReason.Instance).WaitAsync(LeavingTime);
        _load.Dispose();
        System.Dispose();
        GC.SuppressFinalize(this);
    }
}
