namespace Akka.Smr.Aspire;

/// <summary>The options of <see cref="SmrAspireExtensions.AddSmrCluster"/>.</summary>
public sealed class SmrClusterOptions
{
    /// <summary>The number of nodes, from 1 to 7. Existing data keeps its members, so delete the data when you change this.</summary>
    public int Nodes { get; set; } = 3;

    /// <summary>The name of the project's actor system. The default is the cluster's name.</summary>
    public string? ActorSystem { get; set; }

    /// <summary>
    /// The first node's Akka.Remote port. The other nodes get the following ports. The default is 4051, or the port after those of the
    /// clusters that the AppHost already has.
    /// </summary>
    public int? FirstPort { get; set; }

    /// <summary>The first node's HTTP port. The other nodes get the following ports. By default, Aspire chooses them.</summary>
    public int? FirstHttpPort { get; set; }

    /// <summary>The folder in which each node gets a subfolder, relative to the AppHost's project. It is kept between runs.</summary>
    public string DataFolder { get; set; } = "data";

    /// <summary>The path at which the project serves its readiness check.</summary>
    public string ReadinessPath { get; set; } = "/healthz/ready";
}
