using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Smr.Coordination.Leases;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Leases;

/// <summary>Tests the lease in a real actor system, which creates it during cluster start-up.</summary>
[Trait("Category", "Slow")]
public sealed class StartTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Lease_created_by_the_resolver_during_startup_can_be_acquired()
    {
        var port = FreePorts.Take(1)[0];
        using var system = Start(port, $"akka.smr.groups.coordination.members = [\"n1=akka.tcp://bank@127.0.0.1:{port}\"]");
        var lease = LeaseProvider.Get(system).GetLease("bank-akka-sbr", SmrLease.ConfigPath, $"127.0.0.1:{port}");

        Assert.True(await lease.Acquire().WaitAsync(WaitTimeout));
        Assert.True(lease.CheckLease());
        Assert.Equal($"127.0.0.1:{port}", (await Coordination.Get(system).Keys.Get("akka.lease/bank-akka-sbr"))?.Text);

        var other = LeaseProvider.Get(system).GetLease("bank-akka-sbr", SmrLease.ConfigPath, "another");
        Assert.False(await other.Acquire().WaitAsync(WaitTimeout));
        Assert.True(await lease.Release().WaitAsync(WaitTimeout));
        Assert.True(await other.Acquire().WaitAsync(WaitTimeout));
        Assert.True(((SmrLease)other).FencingToken > 0);

        var lost = new TaskCompletionSource<Exception>();
        Assert.True(await other.Acquire(lost.SetResult).WaitAsync(WaitTimeout));
        await Coordination.Get(system).Keys.Delete("akka.lease/bank-akka-sbr");
        Assert.Contains("deleted", (await lost.Task.WaitAsync(WaitTimeout)).Message, StringComparison.Ordinal);
        Assert.False(other.CheckLease());
        await system.Terminate().WaitAsync(WaitTimeout);
    }

    [Fact]
    public async Task Acquire_error_names_the_group_that_has_no_members()
    {
        var port = FreePorts.Take(1)[0];
        using var system = Start(port, "");
        var lease = LeaseProvider.Get(system).GetLease("bank-akka-sbr", SmrLease.ConfigPath, $"127.0.0.1:{port}");

        var fault = await Assert.ThrowsAsync<LeaseException>(() => lease.Acquire()).WaitAsync(WaitTimeout);

        Assert.Contains("akka.smr.groups.coordination", fault.Message, StringComparison.Ordinal);
        await system.Terminate().WaitAsync(WaitTimeout);
    }

    private static ActorSystem Start(int port, string further) => ActorSystem.Create("bank", ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = WARNING
          actor.provider = cluster
          remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{port}} }
          persistence.journal.plugin = "akka.persistence.journal.inmem"
          persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
          smr.group.allow-volatile-journal = on
          cluster.downing-provider-class = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster"
          cluster.split-brain-resolver { active-strategy = lease-majority, lease-majority.lease-implementation = "{{SmrLease.ConfigPath}}" }
        }
        {{further}}
        """).WithFallback(SmrLease.DefaultConfiguration).WithFallback(SmrDefaults.Config));
}
