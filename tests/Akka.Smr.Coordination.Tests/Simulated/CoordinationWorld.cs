using Akka.Configuration;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Support;
using Akka.Smr.TestKit;

namespace Akka.Smr.Coordination.Tests.Simulated;

/// <summary>A seeded simulation of three nodes that host the coordination service and one client-only node.</summary>
internal sealed class CoordinationWorld
{
    /// <summary>The timeout for waits. It is in virtual time, so a long value is cheap.</summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    public static readonly IReadOnlyList<string> Members = ["n1", "n2", "n3"];

    private static readonly Config Settings = ConfigurationFactory.ParseString("akka.smr.coordination.zone = east");

    /// <summary>The client-only node. Losing it does not affect the group.</summary>
    public const string Guest = "guest";

    private readonly SimulatedNodes _nodes;

    private CoordinationWorld(SimulatedWorld world) => (World, _nodes) = (world, new SimulatedNodes(world, Settings, Guest));

    public static IReadOnlyList<string> Nodes { get; } = [.. Members, Guest];

    public SimulatedWorld World { get; }

    /// <summary>The coordination service of a node's current incarnation.</summary>
    public Coordination this[string node] => _nodes[node];

    public static void Run(ulong seed, Action<CoordinationWorld> script) =>
        SimulatedWorld.Run(seed, world => script(new CoordinationWorld(world)));

    public void Start(string node) => _nodes.Start(node);

    public T Await<T>(Task<T> task) => World.RunUntil(task, WaitTimeout);

    public void Await(Task task) => World.RunUntil(task, WaitTimeout);

    public void Await(ValueTask task) => World.RunUntil(task.AsTask(), WaitTimeout);

    public void Await(Func<bool> condition) => World.RunUntil(condition, WaitTimeout);

    /// <summary>Waits for the given milliseconds plus one on the node's own clock, so a paused node waits longer.</summary>
    public Task Delay(string node, int milliseconds) =>
        this[node].Time.Delay(TimeSpan.FromMilliseconds(1 + milliseconds), CancellationToken.None);

    /// <summary>Returns the names of the keys with a prefix, using a linearizable read.</summary>
    public IReadOnlyList<string> Keys(string prefix, string node = "n1") =>
        [.. Await(this[node].Keys.List(KeyRange.Prefix(prefix))).Entries.Select(entry => entry.Key)];

    /// <summary>Waits until the given number of keys has the prefix, for example the entries of a wait queue.</summary>
    public void AwaitKeys(string prefix, int count)
    {
        var end = World.Now + WaitTimeout;
        while (Keys(prefix).Count != count)
        {
            Xunit.Assert.True(World.Now < end, $"There are {Keys(prefix).Count} keys in {prefix}, and not {count}.");
            World.RunFor(TimeSpan.FromMilliseconds(10));
        }
    }

    /// <summary>Runs the simulation for five seconds and asserts that the task has not completed.</summary>
    public void ExpectToWait(Task task)
    {
        World.RunFor(TimeSpan.FromSeconds(5));
        Xunit.Assert.False(task.IsCompleted);
    }
}
