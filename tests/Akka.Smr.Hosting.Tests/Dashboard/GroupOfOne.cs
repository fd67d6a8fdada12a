using Akka.Actor;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>A group with one member, for tests that need any.</summary>
public sealed class GroupOfOne : IAsyncLifetime
{
    private Nodes _nodes = null!;

    public ActorSystem System => _nodes["n1"];

    public async Task InitializeAsync() => _nodes = await Nodes.Found(1);

    public async Task DisposeAsync() => await _nodes.DisposeAsync();
}
