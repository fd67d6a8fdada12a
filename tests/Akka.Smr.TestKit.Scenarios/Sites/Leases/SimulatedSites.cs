using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>
/// The primary e1 to e3 and the standby w1 to w3, 80 ms apart, and optionally the nodes of a third site. It uses only the public API, so
/// that the tests of other packages can share it.
/// </summary>
internal sealed class SimulatedSites
{
    public static readonly string[] East = ["e1", "e2", "e3"];
    public static readonly string[] West = ["w1", "w2", "w3"];

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private readonly Action<SimulatedNode> _start;

    /// <summary>Starts all nodes, and waits until they know their roles.</summary>
    /// <param name="world">The world.</param>
    /// <param name="group">The group that both sites run.</param>
    /// <param name="start">Starts that group on a node of either site.</param>
    /// <param name="thirdSiteNodes">The number of nodes of the third site; zero for no lease.</param>
    /// <param name="more">Returns further settings for a node's name, which take precedence.</param>
    public SimulatedSites(
        SimulatedWorld world, string group, Action<SimulatedNode> start, int thirdSiteNodes = 0, Func<string, string>? more = null)
    {
        (World, _start, Third) = (world, start, [.. Enumerable.Range(1, thirdSiteNodes).Select(static number => $"t{number}")]);
        foreach (var name in East.Concat(West).Concat(Third))
        {
            var own = Third.Contains(name) ? "" : $$"""
                akka.smr.site {
                  name = {{(East.Contains(name) ? "east" : "west")}}
                  initial-primary = east
                  nodes { east = {{List(East)}}, west = {{List(West)}} }
                }
                akka.smr.groups.{{group}}.members = {{List(East.Contains(name) ? East : West)}}
                """;
            var first = ConfigurationFactory.ParseString(more?.Invoke(name) ?? "");
            world.AddNode(name, first.WithFallback(ConfigurationFactory.ParseString($"""
                akka.actor.provider = remote
                akka.smr.node-name = {name}
                akka.smr.random-seed = "{world.Seed}"
                akka.smr.site.lease.members = {List(Third)}
                {own}
                """)).WithFallback(SmrDefaults.Config));
        }

        world.Network.Across(East, West, Third).Delay(Latency.Between(TimeSpan.FromMilliseconds(38), TimeSpan.FromMilliseconds(42)));
        foreach (var node in world.Nodes)
            Start(node.Name);
        AwaitRoles(SiteRole.Primary, SiteRole.Standby);
    }

    public SimulatedWorld World { get; }

    public string[] Third { get; }

    /// <summary>The warnings and errors that Akka.Smr has logged after each node's start.</summary>
    public List<(string Node, string Text)> Warnings { get; } = [];

    public string WarningsOf(string[] nodes) =>
        string.Join("\n", Warnings.Where(line => nodes.Contains(line.Node)).Select(static line => line.Text).Distinct());

    public SiteClient Site(string node) => Smr.Get(World[node].System).Site;

    public void Start(string name)
    {
        var (node, warnings) = (World[name], Warnings);
        var listener = node.Start().ActorOf(Props.Create(() => new Listener(name, warnings)));
        node.System.EventStream.Subscribe(listener, typeof(Warning));
        node.System.EventStream.Subscribe(listener, typeof(Error));
        if (Third.Contains(name))
            Smr.Get(node.System);
        else
            _start(node);
    }

    public void Crash(IEnumerable<string> nodes)
    {
        foreach (var node in nodes)
            World[node].Crash();
    }

    /// <summary>Promotes the standby with the operator's confirmation.</summary>
    public void Promote(string node = "w1") => Await(Site(node).Promote(new PromotionOptions { OtherSiteIsStopped = true }));

    public void AwaitRoles(SiteRole east, SiteRole west) =>
        Until(() => East.All(node => Site(node).Role == east) && West.All(node => Site(node).Role == west));

    public void RunFor(double seconds) => World.RunFor(TimeSpan.FromSeconds(seconds));

    public void Until(Func<bool> condition) => World.RunUntil(condition, WaitTimeout);

    public T Await<T>(Task<T> task) => World.RunUntil(task, WaitTimeout);

    public void Await(Task task) => World.RunUntil(task, WaitTimeout);

    public static string List(params string[] nodes) =>
        $"[{string.Join(", ", nodes.Select(static node => $"\"{node}=akka.tcp://sim@{node}:2552\""))}]";

    private sealed class Listener(string node, List<(string, string)> warnings) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is LogEvent logged && logged.LogClass.Namespace?.StartsWith("Akka.Remote", StringComparison.Ordinal) != true)
                warnings.Add((node, $"{logged.Message}"));
        }
    }
}
