using Akka.Configuration;
using Akka.Smr.TestKit;

namespace Akka.Smr.Coordination.Tests.Support;

/// <summary>
/// Three members of the store's group, n1 to n3, and others that only ask them, in a simulated world. The clients' tasks go on within the loop, so that
/// code which awaits them is simulated, too.
/// </summary>
internal sealed class SimulatedNodes
{
    private static readonly string[] Members = ["n1", "n2", "n3"];
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly SimulatedWorld _world;
    private readonly Func<string, Config> _config;

    /// <summary>Starts them all.</summary>
    /// <param name="world">The world.</param>
    /// <param name="outside">The names of those that have no replica.</param>
    public SimulatedNodes(SimulatedWorld world, params string[] outside)
        : this(world, Config.Empty, outside)
    {
    }

    /// <summary>Starts them all, with a configuration that has precedence.</summary>
    public SimulatedNodes(SimulatedWorld world, Config config, params string[] outside)
        : this(world, _ => config, outside)
    {
    }

    /// <summary>Starts them all, each with its own configuration.</summary>
    public SimulatedNodes(SimulatedWorld world, Func<string, Config> config, params string[] outside)
    {
        (_world, _config) = (world, config);
        foreach (var name in Members.Concat(outside))
            world.AddNode(name, ConfigurationOf(name));
        foreach (var node in world.Nodes)
            Start(node.Name);
    }

    /// <summary>The service on a node that runs.</summary>
    public Coordination this[string node] => Coordination.Get(_world[node].System);

    /// <summary>Starts a node.</summary>
    public void Start(string node) => Coordination.Get(_world[node].Start());

    /// <summary>Lets the world run until a task has ended, and gives its result.</summary>
    public T Await<T>(Task<T> task) => _world.RunUntil(task, Patience);

    /// <summary>Lets the world run until a task has ended.</summary>
    public void Await(Task task) => _world.RunUntil(task, Patience);

    private Config ConfigurationOf(string name) => _config(name).WithFallback(ConfigurationFactory.ParseString($$"""
        akka.smr {
          node-name = "{{name}}"
          random-seed = "{{_world.Seed}}"
          groups.coordination.members = [{{string.Join(", ", Members.Select(member => $"\"{member}=akka.tcp://sim@{member}:2552\""))}}]
        }
        """)).WithFallback(SimulatedGroup.NodeSettings);
}
