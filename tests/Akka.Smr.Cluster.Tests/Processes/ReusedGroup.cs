using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>One group for the tests of a class, which may kill its nodes. A test must not assume that a key is absent.</summary>
public sealed class ReusedGroup : IAsyncLifetime
{
    private StoreGroup? _group;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_group is not null)
            await _group.DisposeAsync();
    }

    /// <summary>Starts the nodes that do not run, and waits until all agree on a leader.</summary>
    /// <param name="options">The nodes' command-line options, which must be the same in all tests of the class.</param>
    internal async Task<StoreGroup> Start(params string[] options)
    {
        _group ??= await StoreGroup.Start(options);
        foreach (var node in _group.Nodes.Where(node => node.Process.HasExited))
            _group.StartNode(node);
        await _group.AwaitLeader(_group.Nodes);
        return _group;
    }
}
