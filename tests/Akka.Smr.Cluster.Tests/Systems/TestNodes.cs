using Akka.Configuration;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Systems;

/// <summary>Several actor systems in this process, connected over loopback. No system outlives the test.</summary>
internal sealed class TestNodes : IAsyncDisposable
{
    public const string SystemName = "SystemTests";
    public const string Group = "tally";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-systems-");
    private readonly string _provider;
    private readonly string _extraConfig;
    private readonly bool _isDurable;

    /// <param name="provider">"remote" or "cluster".</param>
    /// <param name="isDurable">True to store journals and snapshots in SQLite files; false to keep them in memory.</param>
    /// <param name="extraConfig">HOCON for all nodes.</param>
    /// <param name="protocol">The scheme of the nodes' addresses.</param>
    public TestNodes(string provider, bool isDurable = false, string extraConfig = "", string protocol = "akka.tcp")
    {
        _provider = provider;
        _isDurable = isDurable;
        _extraConfig = extraConfig;
        var ports = FreePorts.Take(4);
        All = ports.Select((port, i) => new TestNode($"n{i + 1}", protocol, port, Configure)).ToArray();
    }

    /// <summary>True if the member list includes names; false if it has only addresses.</summary>
    public bool ListsNames { get; set; } = true;

    /// <summary>Three members and one additional node.</summary>
    public TestNode[] All { get; }

    /// <summary>The initial members.</summary>
    public IEnumerable<TestNode> Members => All.Take(3);

    /// <summary>The node that is not initially a member.</summary>
    public TestNode ExtraNode => All[3];

    /// <summary>Starts three members and waits until they have a leader.</summary>
    public static async Task<TestNodes> Start(
        string provider, bool isDurable = false, string extraConfig = "", string protocol = "akka.tcp")
    {
        var nodes = new TestNodes(provider, isDurable, extraConfig, protocol);
        try
        {
            foreach (var node in nodes.Members)
                node.StartReplica();
            await nodes.AwaitLeader(nodes.Members);
            return nodes;
        }
        catch
        {
            await nodes.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until the given nodes follow one leader, and returns the leader.</summary>
    public async Task<TestNode> AwaitLeader(IEnumerable<TestNode> nodes)
    {
        var among = nodes.ToArray();
        var seen = await Polling.Until(
            $"{string.Join(", ", among.Select(node => node.Name))} follow one leader",
            () => Task.WhenAll(among.Select(node => node.Status())),
            all => all.All(
                status => status is { IsHealthy: true, Leader: not null } && status.Leader == all[0]!.Leader && status.Term == all[0]!.Term)
                && all.Any(status => status!.Role == "Leader" && status.Node == status.Leader));
        return All.First(node => node.Name == seen[0]!.Leader);
    }

    /// <summary>Adds the extra node as a voter. It repeats the request if an election on a busy machine has interrupted it.</summary>
    public async Task AddExtraNode(SmrClient client)
    {
        var added = await Polling.Until(
            "the outcome of the addition is known",
            () => client.AddMember(ExtraNode.Name, ExtraNode.Address),
            static result => result.Outcome != SmrOutcome.Unknown);
        Assert.True(added.IsDone, added.Detail);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(All.Select(node => node.DisposeAsync().AsTask()));
        _folder.Delete(recursive: true);
    }

    private Config Configure(TestNode node) => ConfigurationFactory.ParseString(_extraConfig)
        .WithFallback(ConfigurationFactory.ParseString(_isDurable ? SqlOf(node) : MemoryOf()))
        .WithFallback(ConfigurationFactory.ParseString($$"""
            akka {
              # A dozen systems that end one another would fill the tests' output; what fails says so itself.
              loggers = []
              stdout-loglevel = OFF
              actor.provider = {{_provider}}
              remote.retry-gate-closed-for = 500 ms
              remote.use-passive-connections = off
              remote.dot-netty.tcp { hostname = "{{node.Host}}", port = {{node.Port}} }
              cluster.downing-provider-class = ""
              cluster { gossip-interval = 200 ms, leader-actions-interval = 200 ms, periodic-tasks-initial-delay = 200 ms }
              coordinated-shutdown.run-by-clr-shutdown-hook = off
              smr {
                node-name = "{{node.GivenName}}"
                form-cluster-after = 1 s
                groups.{{Group}} {
                  members = [{{string.Join(", ", Members.Select(member => $"\"{(ListsNames ? $"{member.Name}=" : "")}{member.Address}\""))}}]
                  bootstrap = {{(node == ExtraNode ? "join" : "new")}}
                  request-timeout = 10 s
                }
              }
            }
            """));

    private static string MemoryOf() => $$"""
        akka.persistence {
          journal.plugin = "akka.persistence.journal.inmem"
          journal.inmem.replay-filter.mode = fail
          snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
        }
        akka.smr.groups.{{Group}}.allow-volatile-journal = on
        """;

    private string SqlOf(TestNode node)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder.FullName, node.Disk)).FullName;
        return $$"""
            akka.persistence {
              journal {
                plugin = "akka.persistence.journal.sql"
                sql { connection-string = "Data Source={{folder}}/journal.db", provider-name = "SQLite.MS", auto-initialize = on, replay-filter.mode = fail }
              }
              snapshot-store {
                plugin = "akka.persistence.snapshot-store.sql"
                sql { connection-string = "Data Source={{folder}}/snapshots.db", provider-name = "SQLite.MS", auto-initialize = on }
              }
            }
            """;
    }
}
