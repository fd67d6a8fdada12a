using Akka.Smr.Cluster.Tests.Processes;

namespace Akka.Smr.Cluster.Tests.Deployments;

/// <summary>Starts nodes as processes, each with its own configuration files.</summary>
internal sealed class NodeProcessLauncher(DeployedNodes nodes, string files) : IDisposable
{
    private readonly List<TemporaryFile> _written = [];

    /// <summary>Starts a node. The given HOCON overrides all other configuration.</summary>
    public ChildProcess Start(int i, string extraConfig = "")
    {
        TemporaryFile[] own = [new TemporaryFile(extraConfig), new TemporaryFile(nodes.NodeConfigOf(i))];
        _written.AddRange(own);
        return StoreProcess.Bank([.. own.Select(file => file.Path), .. files.Split(' ').Select(DeployedNodes.PathOf)]);
    }

    public void Dispose()
    {
        foreach (var file in _written)
            file.Dispose();
    }
}
