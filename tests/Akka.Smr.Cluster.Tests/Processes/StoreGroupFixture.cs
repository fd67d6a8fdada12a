using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>One group shared by the non-destructive tests of a class.</summary>
public sealed class StoreGroupFixture : IAsyncLifetime
{
    private StoreGroup? _group;

    internal StoreGroup Group => _group ?? throw new InvalidOperationException("The group has not started.");

    /// <summary>The memory use of each node in bytes, before the first client request.</summary>
    internal long[] IdleMemory { get; private set; } = [];

    public async Task InitializeAsync()
    {
        _group = await StoreGroup.Start();
        IdleMemory = [.. _group.Nodes.Select(node => node.Process.Memory)];
    }

    public async Task DisposeAsync()
    {
        if (_group is not null)
            await _group.DisposeAsync();
    }
}
