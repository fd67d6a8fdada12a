using Akka.Configuration;
using Akka.Smr.TestKit;

namespace Akka.Smr.Coordination.Tests.Support;

/// <summary>
/// Three members of the store's group, n1 to n3, and optional client-only nodes in a simulated world. The clients' tasks continue on the
/// event loop, so code that awaits them is also simulated.
/// </summary>
internal sealed class SimulatedNodes
{
    private static readonly string[] Members = ["n1", "n2", "n3"];
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private readonly SimulatedWorld _world;
    private readonly Func<string, Config> _config;

    /// <summary>Starts all nodes.</summary>
    /// <param name="world">The world.</param>
    /// <param name="clientNodes">The names of the nodes without a replica.</param>
    public SimulatedNodes(SimulatedWorld world, params string[] clientNodes)
        : this(world, Config.Empty, clientNodes)
    {
    }

    /// <summary>Starts all nodes with a configuration that takes precedence.</summary>
    public SimulatedNodes(SimulatedWorld world, Config config, params string[] clientNodes)
        : this(world, _ => config, clientNodes)
    {
    }

    /// <summary>Starts all nodes, each with its own configuration.</summary>
    public SimulatedNodes(SimulatedWorld world, Func<string, Config> config, params string[] clientNodes)
    {
        (_world, _config) = (world, config);
        foreach (var name in Members.Concat(clientNodes))
            world.AddNode(name, ConfigurationOf(name));
        foreach (var node in world.Nodes)
            Start(node.Name);
    }

    /// <summary>The coordination service of a running node.</summary>
    public Coordination this[string node] => Coordination.Get(_world[node].System);

    /// <summary>Starts a node.</summary>
    public void Start(string node) => Coordination.Get(_world[node].Start());

    /// <summary>Runs the simulation until the task completes, and returns its result.</summary>
    public T Await<T>(Task<T> task) => _world.RunUntil(task, WaitTimeout);

    /// <summary>Runs the simulation until the task completes.</summary>
    public void Await(Task task) => _world.RunUntil(task, WaitTimeout);

    private Config ConfigurationOf(string name) => _config(name).WithFallback(ConfigurationFactory.ParseString($$"""
        akka.smr {
          node-name = "{{name}}"
          random-seed = "{{_world.Seed}}"
          groups.coordination.members = [{{string.Join(", ", Members.Select(member => $"\"{member}=akka.tcp://sim@{member}:2552\""))}}]
        }
        """)).WithFallback(SimulatedGroup.NodeSettings);
}
