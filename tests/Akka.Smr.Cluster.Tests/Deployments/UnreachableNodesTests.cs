using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Deployment;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Deployments;

/// <summary>Tests <c>hocon/UnreachableNodes.cs</c>, which keeps the log readable while nodes are down.</summary>
[Collection(Lanes.Systems)]
public sealed class UnreachableNodesTests
{
    [Fact]
    public async Task Of_many_warnings_about_a_node_that_is_down_one_is_left()
    {
        await using var nodes = new DeployedNodes("sqlite three-nodes");
        nodes.StartNode(0);
        var system = nodes.Systems[0]!;
        var said = new ConcurrentQueue<LogEvent>();
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(said))), typeof(Warning));
        string[] down = [nodes.AddressOf(1), nodes.AddressOf(2)];
        foreach (var node in down)
            await Patience.Until($"{node} is warned of again and again", () => said.Count(warning => IsOf(warning, node)) >= 5);

        var filter = new UnreachableNodes();
        var left = said.Where(warning => filter.ShouldKeepMessage(warning, warning.ToString()) == LogFilterDecision.Keep).ToArray();

        foreach (var node in down)
            Assert.Single(left, warning => IsOf(warning, node));
    }

    private static bool IsOf(LogEvent warning, string node) => warning.ToString().Contains(node, StringComparison.Ordinal);

    private sealed class Listener(ConcurrentQueue<LogEvent> said) : UntypedActor
    {
        protected override void OnReceive(object message) => said.Enqueue((LogEvent)message);
    }
}
