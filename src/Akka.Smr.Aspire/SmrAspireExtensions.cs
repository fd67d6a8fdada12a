using System.Globalization;
using System.Net;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Dotnet;

namespace Akka.Smr.Aspire;

/// <summary>Adds Akka.Smr clusters to an Aspire AppHost.</summary>
public static class SmrAspireExtensions
{
    private const string Host = "127.0.0.1";
    private const string RemotingEndpoint = "akka";
    private const int DefaultPort = 4051;
    private const int MaxNodes = 7;

    /// <summary>
    /// Runs an ASP.NET project as the resources <c>NAME-n1</c>, <c>NAME-n2</c> and so on. Each gets the configuration keys that
    /// <c>dotnet new smr</c> reads: <c>Members</c>, <c>Node:Host</c>, <c>Node:Port</c> and <c>Node:DataFolder</c>.
    /// </summary>
    /// <remarks>Other resources may wait for a node. Nodes must not wait for each other, because none is ready on its own.</remarks>
    /// <param name="builder">The AppHost's builder.</param>
    /// <param name="name">The cluster's name.</param>
    /// <param name="path">The project's file or folder, relative to the AppHost's folder. Its launch profiles are not used.</param>
    /// <param name="configure">Changes the options.</param>
    /// <returns>The nodes.</returns>
    /// <exception cref="NotSupportedException">The AppHost is being published.</exception>
    public static IReadOnlyList<IResourceBuilder<DotnetProjectResource>> AddSmrCluster(
        this IDistributedApplicationBuilder builder, string name, string path, Action<SmrClusterOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        if (builder.ExecutionContext.IsPublishMode)
        {
            throw new NotSupportedException(
                $"The cluster \"{name}\" cannot be published, because its nodes would have no stable addresses and no durable volumes. "
                + "Call AddSmrCluster only if ExecutionContext.IsRunMode is true, and deploy the project with the Helm chart.");
        }

        var options = new SmrClusterOptions();
        configure?.Invoke(options);
        var firstPort = options.FirstPort ?? NextPort(builder);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Nodes, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.Nodes, MaxNodes);
        ArgumentOutOfRangeException.ThrowIfLessThan(firstPort, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(firstPort, IPEndPoint.MaxPort + 1 - options.Nodes);

        // One value, because the elements of an array would be merged with those in the project's appsettings.json.
        var members = string.Join(',', Enumerable.Range(0, options.Nodes)
            .Select(index => $"n{index + 1}=akka.tcp://{options.ActorSystem ?? name}@{Host}:{firstPort + index}"));
        return [.. Enumerable.Range(0, options.Nodes).Select(AddNode)];

        // WithReplicas would put interchangeable processes behind one address, but each member has its own address and storage.
        IResourceBuilder<DotnetProjectResource> AddNode(int index)
        {
            var (node, port) = ($"{name}-n{index + 1}", firstPort + index);
            return builder.AddDotnetProject(node, path, static project => project.ExcludeLaunchProfile = true)
                .WithHttpEndpoint(port: options.FirstHttpPort + index)
                .WithEndpoint(port: port, scheme: "tcp", name: RemotingEndpoint, isProxied: false)
                .WithEnvironment("ASPNETCORE_ENVIRONMENT", builder.Environment.EnvironmentName)
                .WithEnvironment("Members", members)
                .WithEnvironment("Node__Host", Host)
                .WithEnvironment("Node__Port", port.ToString(CultureInfo.InvariantCulture))
                .WithEnvironment("Node__DataFolder", Path.Combine(builder.AppHostDirectory, options.DataFolder, node))
                .WithHttpHealthCheck(options.ReadinessPath);
        }
    }

    private static int NextPort(IDistributedApplicationBuilder builder) => builder.Resources
        .SelectMany(static resource => resource.Annotations.OfType<EndpointAnnotation>())
        .Where(static endpoint => endpoint.Name == RemotingEndpoint).Max(static endpoint => endpoint.Port + 1) ?? DefaultPort;
}
