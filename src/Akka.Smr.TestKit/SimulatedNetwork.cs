using Akka.Smr.TestKit.Loop;
using Akka.Smr.TestKit.Network;

namespace Akka.Smr.TestKit;

/// <summary>The network between the nodes of a world. Each direction between two nodes has its own latency and faults.</summary>
public sealed class SimulatedNetwork
{
    private readonly EventLoop _loop;
    private readonly List<Link> _links = [];
    private readonly Dictionary<(string, string), Link> _byNames = [];
    private readonly Dictionary<SimulatedEndpoint, SimulatedTransport> _listeners = [];
    private readonly List<Connection> _connections = [];
    private long _connectionCount;

    internal SimulatedNetwork(EventLoop loop) => _loop = loop;

    /// <summary>
    /// The time for which a sender retransmits unacknowledged packets before it considers the connection dead. The default is 15 minutes,
    /// as in operating systems.
    /// </summary>
    public TimeSpan RetransmissionTimeout { get; set; } = TimeSpan.FromMinutes(15);

    /// <summary>All directions between the nodes that currently exist.</summary>
    public Links All => new(this, [.. _links.Where(link => link.From != link.To)]);

    internal long Now => _loop.Now;

    /// <summary>Outdated DNS records: a new connection to a key reaches the endpoint that is its value.</summary>
    internal Dictionary<SimulatedEndpoint, SimulatedEndpoint> Misdirected { get; } = [];

    /// <summary>Is called with each frame that is delivered for the second time.</summary>
    internal Action<ArrivedFrame>? Repeated { get; set; }

    /// <summary>Both directions between two nodes.</summary>
    public Links Between(string one, string other) => new(this, [Find(one, other), Find(other, one)]);

    /// <summary>One direction only.</summary>
    public Links OneWay(string from, string to) => new(this, [Find(from, to)]);

    /// <summary>All directions to and from a node.</summary>
    public Links Around(string node) =>
        new(this, [.. _links.Where(link => link.From != link.To && (link.From.Name == node || link.To.Name == node))]);

    /// <summary>All directions between nodes in different <paramref name="islands"/>.</summary>
    public Links Across(params IReadOnlyList<string>[] islands)
    {
        int Island(SimulatedNode node) => Array.FindIndex(islands, island => island.Contains(node.Name));
        return new(this, [.. _links.Where(link => Island(link.From) >= 0 && Island(link.To) >= 0 && Island(link.From) != Island(link.To))]);
    }

    internal void Add(SimulatedNode node, IReadOnlyList<SimulatedNode> others)
    {
        foreach (var other in others)
        {
            AddLink(new Link(other, node, _loop.Seed));
            if (other != node)
                AddLink(new Link(node, other, _loop.Seed));
        }
    }

    internal Link Find(string from, string to) => _byNames.TryGetValue((from, to), out var link)
        ? link
        : throw new ArgumentException($"The world has no nodes '{from}' and '{to}'.");

    internal bool TryListen(SimulatedEndpoint endpoint, SimulatedTransport transport) => _listeners.TryAdd(endpoint, transport);

    internal void StopListening(Incarnation process)
    {
        // The order of removal is not observable.
        foreach (var (endpoint, listener) in _listeners.ToList())
        {
            if (listener.Process == process)
                _listeners.Remove(endpoint);
        }
    }

    internal SimulatedTransport? Listener(SimulatedEndpoint endpoint) => _listeners.GetValueOrDefault(endpoint);

    /// <summary>Returns the machine that owns an endpoint, whether or not a process listens on it.</summary>
    internal SimulatedNode? Machine(SimulatedEndpoint endpoint) => _links.FirstOrDefault(link => link.To.Endpoints.Contains(endpoint))?.To;

    internal long Register(Connection connection)
    {
        _connections.Add(connection);
        return ++_connectionCount;
    }

    internal void Unregister(Connection connection) => _connections.Remove(connection);

    /// <summary>The ends of connections that <paramref name="process"/> holds.</summary>
    internal List<ConnectionEnd> EndsOf(Incarnation process) =>
        [.. _connections.SelectMany(IEnumerable<ConnectionEnd> (connection) => [connection.Client, connection.Server]).Where(
            end => end.Process == process)];

    /// <summary>Releases the segments that were held on these links.</summary>
    internal void Resume(IReadOnlyList<Link> links)
    {
        foreach (var connection in _connections.ToList())
        {
            connection.Client.Out.Resume(links);
            connection.Server.Out.Resume(links);
        }
    }

    /// <summary>Releases the connection attempts that have been waiting for the machine.</summary>
    internal void Resume(SimulatedNode machine) => Resume([.. _links.Where(link => link.To == machine && link.PartitionedSince is null)]);

    internal void Reset(IReadOnlyList<Link> links)
    {
        foreach (var connection in _connections.ToList())
        {
            if (links.Contains(connection.Client.Out.Link) || links.Contains(connection.Server.Out.Link))
                connection.Reset("the network reset the connection");
        }
    }

    internal void Record(Link link, string what) =>
        _loop.Record(TraceKind.Link, link.From, StableHash.Of(what) ^ StableHash.Of(link.To.Name), $"{link.Name} {what}");

    private void AddLink(Link link)
    {
        _links.Add(link);
        _byNames.Add((link.From.Name, link.To.Name), link);
    }
}
