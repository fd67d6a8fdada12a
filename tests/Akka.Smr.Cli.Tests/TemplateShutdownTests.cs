using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cli.Tests;

/// <summary>Stops the application of <c>dotnet new smr</c> as an orchestrator does.</summary>
[Collection(TestCollections.IdleProcesses)]
[Trait("Category", "Slow")]
public sealed class TemplateShutdownTests(ITestOutputHelper output)
{
    /// <summary>A request that the web server accepts after the actor system has stopped would never be answered.</summary>
    [LinuxFact]
    public async Task Sigterm_stops_the_web_server_before_the_actor_system()
    {
        await using var nodes = new TemplateNodes(hasAggregates: false, output) { LogLevel = "Information" };
        await nodes.Start("n1");
        await nodes.Deposit("n1", 10);
        var node = nodes.ProcessOf("n1");

        node.Terminate();
        await node.ExpectExit(0);

        string[] steps = ["Application is shutting down", "CoordinatedShutdown invoked", "Remoting shut down"];
        var logged = node.Output.SelectMany(line => steps.Where(step => line.Contains(step, StringComparison.Ordinal)));
        Assert.Equal(steps, logged.Distinct());
    }
}
