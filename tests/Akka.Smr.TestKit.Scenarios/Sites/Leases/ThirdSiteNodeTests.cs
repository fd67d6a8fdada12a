using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Sites;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>A node of the third site as a real actor system, because a simulated one cannot start groups while it is created.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Real")]
public sealed class ThirdSiteNodeTests
{
    [Fact]
    public async Task Node_of_the_third_site_needs_only_hocon()
    {
        var port = FreePorts.Take(1)[0];
        var system = ActorSystem.Create("bank", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
              extensions = ["Akka.Smr.SmrProvider, Akka.Smr"]
              persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
              smr.group { allow-volatile-journal = on, request-timeout = 30 s }
              smr.site.lease.members = ["t1=akka.tcp://bank@127.0.0.1:{{port}}"]
            }
            """).WithFallback(SmrDefaults.Config));
        try
        {
            var (client, record) = (Smr.Get(system).Client("site-lease"), SiteRecord.Initial("east"));

            var claimed = await client.Execute<LeaseState>(new ClaimLease(record, TimeSpan.FromSeconds(10)));

            Assert.Equal(record, claimed.Value?.Record);
            Assert.True((await client.TakeSnapshot()).IsDone);
        }
        finally
        {
            await system.Terminate();
        }
    }
}
