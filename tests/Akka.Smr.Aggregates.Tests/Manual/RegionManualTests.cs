using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual;

/// <summary>What the package's manual shows of regions is compiled and run here.</summary>
public sealed class RegionManualTests
{
    [Fact]
    public async Task The_shop_sells_on_a_node_that_is_configured_as_the_manual_says()
    {
        var port = FreePorts.Take(1)[0];
        using var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
              persistence.journal.plugin = akka.persistence.journal.inmem
              persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem
              smr.group.allow-volatile-journal = on
              smr.group.request-timeout = 60 s
              smr.regions.orders.members = ["n1=akka.tcp://shop@127.0.0.1:{{port}}"]
            }
            """).WithFallback(SmrDefaults.Config));
        var orders = Shop.StartOrders(system);

        // The manual's timeout does not allow for a cold start on a busy machine.
        await orders.Ask<decimal>(new ShardingEnvelope("order-17", new GetTotal()), TimeSpan.FromMinutes(2));

        Assert.Equal(new Accepted(12), await Shop.Buy(orders, "order-17", new Line("book", 12)));
        Assert.False(await Shop.IsEmpty(system, "n1"));
    }

    [Theory]
    [InlineData("ShopBackups", "docs/operations/backup-and-restore.md")]
    [InlineData("Shop", "docs/guides/regions.md")]
    [InlineData("HostedShop", "docs/guides/regions.md")]
    [InlineData("HostedShop", "src/Akka.Smr.Aggregates.Hosting/README.md")]
    public void The_manuals_show_the_code_that_is_run(string type, string page)
    {
        var folder = Folder();
        var manual = File.ReadAllText(Path.Combine(folder, "..", "..", "..", page));
        var code = File.ReadAllText(Path.Combine(folder, $"{type}.cs"));
        Assert.Contains($"{code[code.IndexOf("public static class", StringComparison.Ordinal)..]}```", manual, StringComparison.Ordinal);
    }

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
