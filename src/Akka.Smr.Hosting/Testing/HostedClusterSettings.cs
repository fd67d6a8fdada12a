using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Hosting.Testing;

/// <summary>The settings of a <see cref="HostedCluster"/>.</summary>
public sealed record HostedClusterSettings
{
    /// <summary>The number of nodes, from 1 to 7.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>The name of the actor system.</summary>
    public string SystemName { get; init; } = "test";

    /// <summary>
    /// Registers the services that the actors need, and any logging. It runs at each start of a node, so register an instance to share it
    /// between the nodes and the test. <see cref="HostedNode"/> is always registered. Hosted services start after the actors.
    /// </summary>
    public Action<IServiceCollection>? Services { get; init; }

    /// <summary>HOCON that overrides both the application's settings and those of the test cluster.</summary>
    public Config? Config { get; init; }

    /// <summary>
    /// True to let ordinary persistent actors use the journals and snapshot stores that the application configures. By default, all nodes
    /// share stores in memory in their place. Groups and regions use temporary folders in either case.
    /// </summary>
    public bool UsesConfiguredJournals { get; init; }

    /// <summary>The limit of each wait. The default is generous, to allow for busy machines.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);
}
