using Akka.Actor;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>A single-member group, for tests that work with any group.</summary>
public sealed class GroupOfOne : IAsyncLifetime
{
    private Nodes _nodes = null!;

    public ActorSystem System => _nodes["n1"];

    public async Task InitializeAsync() => _nodes = await Nodes.Bootstrap(1);

    public async Task DisposeAsync() => await _nodes.DisposeAsync();
}
