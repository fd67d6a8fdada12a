using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>A group with three members, and the address for a fourth. Whatever a test does to it, it leaves three that are well.</summary>
public sealed class GroupOfThree : IAsyncLifetime
{
    // Where much else is done, a leader that is silent for a second still leads; and whoever is to be added may be late to say who it is.
    private const string Patient = """
        smr.group { request-timeout = 60 s, raft { election-timeout-min = 3 s, election-timeout-max = 4 s, leadership-transfer-timeout = 30 s } }
        """;

    internal Nodes Nodes { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        if (BrowserFactAttribute.Browser is not null)
            Nodes = await Nodes.Found(3, spare: 1, Patient);
    }

    public async Task DisposeAsync()
    {
        if (Nodes is not null)
            await Nodes.DisposeAsync();
    }
}
