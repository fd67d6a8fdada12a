using System.Collections.Concurrent;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Remote.Transport;
using Akka.Smr.Runtime;

namespace Akka.Smr.Transport.Isolation;

/// <summary>
/// The connections between the real actor systems of one test, which all listen on one host. An isolated node loses its connections and
/// gets no new ones, as behind a firewall that rejects packets. Thread-safe.
/// </summary>
[ExtensionApi]
internal sealed class TestNetwork
{
    private const string AppliedAdapters = "akka.remote.dot-netty.tcp.applied-adapters";
    private const string Adapter = "isolate";

    private readonly ConcurrentDictionary<int, string> _nodesByPort = [];
    private readonly ConcurrentDictionary<string, bool> _isolated = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<AssociationHandle, (string From, int ToPort)> _connections =
        new(ReferenceEqualityComparer.Instance);

    /// <summary>Returns the settings that add the <see cref="IsolationAdapter"/> to the adapters of a configuration.</summary>
    public static Config AdapterFor(Config config)
    {
        var adapters = config.GetStringList(AppliedAdapters, []).Append(Adapter).Select(static name => $"\"{name}\"");

        // The type name must contain no space; see defaults.conf.
        return ConfigurationFactory.ParseString($"""
            akka.remote.adapters.{Adapter} = "{typeof(IsolationAdapter).FullName},{typeof(IsolationAdapter).Assembly.GetName().Name}"
            {AppliedAdapters} = [{string.Join(", ", adapters)}]
            """);
    }

    /// <summary>Returns the setup that connects a node's actor system to this network.</summary>
    public Setup SetupOf(string node) => new NodeSetup(this, node);

    public bool IsIsolated(string node) => _isolated.ContainsKey(node);

    public void Isolate(string node)
    {
        _isolated[node] = true;
        CloseCutConnections();
    }

    public void Reconnect(string node) => _isolated.TryRemove(node, out _);

    public void Heal() => _isolated.Clear();

    /// <summary>Ends a node's process while it is isolated, so that its peers get no last message from it.</summary>
    public async Task Kill(string node, Func<Task> terminate)
    {
        var wasIsolated = IsIsolated(node);
        Isolate(node);
        await terminate().ConfigureAwait(false);
        if (!wasIsolated)
            Reconnect(node);
    }

    public void OnListening(string node, int port) => _nodesByPort[port] = node;

    public bool IsCut(string from, int toPort) => IsIsolated(from) || (_nodesByPort.TryGetValue(toPort, out var to) && IsIsolated(to));

    /// <summary>Records an outbound connection. Every connection is outbound for one of its nodes.</summary>
    /// <returns>False if a node has been isolated meanwhile. The connection is then closed.</returns>
    public bool TryAdd(string from, int toPort, AssociationHandle connection)
    {
        _connections[connection] = (from, toPort);
        CloseCutConnections();
        return _connections.ContainsKey(connection);
    }

    private void CloseCutConnections()
    {
        foreach (var (connection, (from, toPort)) in _connections)
        {
#pragma warning disable CS0618 // The overload with a reason only adds a line to the log.
            if (IsCut(from, toPort) && _connections.TryRemove(connection, out _))
                connection.Disassociate();
#pragma warning restore CS0618
        }
    }

    /// <summary>Tells an actor system's adapter its network and its name.</summary>
    internal sealed class NodeSetup(TestNetwork network, string node) : Setup
    {
        public TestNetwork Network => network;

        public string Node => node;
    }
}
