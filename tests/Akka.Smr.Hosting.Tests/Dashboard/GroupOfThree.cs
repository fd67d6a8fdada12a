using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>A group with three members and a spare address for a fourth. Every test must leave it with three healthy members.</summary>
public sealed class GroupOfThree : IAsyncLifetime
{
    // Long timeouts for busy machines: a leader may be silent for a second, and a joining node may be slow to report its identity.
    private const string LongTimeouts = """
        smr.group { request-timeout = 60 s, raft { election-timeout-min = 3 s, election-timeout-max = 4 s, leadership-transfer-timeout = 30 s } }
        """;

    internal Nodes Nodes { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        if (BrowserFactAttribute.Browser is not null)
            Nodes = await Nodes.Bootstrap(3, spare: 1, LongTimeouts);
    }

    public async Task DisposeAsync()
    {
        if (Nodes is not null)
            await Nodes.DisposeAsync();
    }
}
