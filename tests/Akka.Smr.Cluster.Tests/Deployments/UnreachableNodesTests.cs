using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Deployment;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Deployments;

/// <summary>Tests <c>hocon/UnreachableNodes.cs</c>, which keeps the log readable while nodes are down.</summary>
[Collection(TestCollections.Systems)]
public sealed class UnreachableNodesTests
{
    [Fact]
    public async Task Repeated_warnings_about_an_unreachable_node_are_filtered_to_one()
    {
        await using var nodes = new DeployedNodes("sqlite three-nodes");
        nodes.StartNode(0);
        var system = nodes.Systems[0]!;
        var warnings = new ConcurrentQueue<LogEvent>();
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(warnings))), typeof(Warning));
        string[] down = [nodes.AddressOf(1), nodes.AddressOf(2)];
        foreach (var node in down)
            await Polling.Until($"{node} is warned of again and again", () => warnings.Count(warning => IsOf(warning, node)) >= 5);

        var filter = new UnreachableNodes();
        var left = warnings.Where(warning => filter.ShouldKeepMessage(warning, warning.ToString()) == LogFilterDecision.Keep).ToArray();

        foreach (var node in down)
            Assert.Single(left, warning => IsOf(warning, node));
    }

    private static bool IsOf(LogEvent warning, string node) => warning.ToString().Contains(node, StringComparison.Ordinal);

    private sealed class Listener(ConcurrentQueue<LogEvent> warnings) : UntypedActor
    {
        protected override void OnReceive(object message) => warnings.Enqueue((LogEvent)message);
    }
}
