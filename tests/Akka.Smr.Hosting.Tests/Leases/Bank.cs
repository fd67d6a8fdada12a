using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Hosting;

namespace Akka.Smr.Hosting.Tests.Leases;

public static class Bank
{
    public static AkkaConfigurationBuilder WithLeases(
        this AkkaConfigurationBuilder akka, string[] seeds, string[] members, string folder) => akka
        .WithClustering(new ClusterOptions
        {
            SeedNodes = seeds,
            SplitBrainResolver = new LeaseMajorityOption { LeaseImplementation = new SmrLeaseOption() },
        })
        .WithSmrLease(options =>
        {
            options.Members = members;         // "n1=akka.tcp://bank@10.0.0.1:4051" and at least two others
            options.DataFolder = folder;
        });
}
