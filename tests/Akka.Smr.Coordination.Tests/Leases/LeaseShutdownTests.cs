using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Smr.Coordination.Leases;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Leases;

/// <summary>
/// The singletons and shards of a leaving node stop late in the shutdown. They must still be able to release their leases.
/// </summary>
[Trait("Category", "Slow")]
public sealed class LeaseShutdownTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    private readonly int[] _ports = FreePorts.Take(3);
    private readonly List<ActorSystem> _nodes = [];

    public Task InitializeAsync()
    {
        var members = string.Join(", ", _ports.Select((port, i) => $"\"n{i + 1}=akka.tcp://bank@127.0.0.1:{port}\""));
        _nodes.AddRange(_ports.Select(port => ActorSystem.Create("bank", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = WARNING
              extensions = ["Akka.Smr.Coordination.CoordinationProvider, Akka.Smr.Coordination"]
              actor.provider = cluster
              cluster.downing-provider-class = ""
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{port}} }
              persistence.journal.plugin = "akka.persistence.journal.inmem"
              persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
              smr { group.allow-volatile-journal = on, groups.coordination.members = [{{members}}], form-cluster-after = 1 s }
              coordination.lease.smr { heartbeat-timeout = 1 h, lease-operation-timeout = 30 s }
            }
            """).WithFallback(SmrLease.DefaultConfiguration).WithFallback(SmrDefaults.Config))));
        return Task.CompletedTask;
    }

    public Task DisposeAsync() => Task.WhenAll(_nodes.Select(node => node.Terminate()));

    [Fact]
    public async Task Lease_released_late_in_shutdown_is_immediately_available_to_other_nodes()
    {
        Assert.True(await LeaseOf(0).Acquire().WaitAsync(WaitTimeout));
        Assert.False(await LeaseOf(1).Acquire().WaitAsync(WaitTimeout));

        var released = false;
        var shutdown = CoordinatedShutdown.Get(_nodes[0]);
        shutdown.AddTask(CoordinatedShutdown.PhaseClusterExitingDone, "stop", async () =>
        {
            released = await LeaseOf(0).Release();
            return Done.Instance;
        });
        await shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance).WaitAsync(WaitTimeout);

        Assert.True(released);
        Assert.True(await LeaseOf(1).Acquire().WaitAsync(WaitTimeout));
    }

    private Lease LeaseOf(int node) => LeaseProvider.Get(_nodes[node]).GetLease("shard", SmrLease.ConfigPath, $"127.0.0.1:{_ports[node]}");
}
