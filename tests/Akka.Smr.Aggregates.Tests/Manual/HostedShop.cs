using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting;

namespace Akka.Smr.Aggregates.Tests.Manual;

public static class HostedShop
{
    // Each entry has the form "n1=akka.tcp://shop@10.0.0.1:4051". Use the same list on every node.
    public static void Configure(AkkaConfigurationBuilder akka, string[] nodes, string folder) =>
        akka.WithAggregates<Order>("orders", configure: options =>
        {
            options.Members = nodes;
            options.DataFolder = folder;
        });
}
