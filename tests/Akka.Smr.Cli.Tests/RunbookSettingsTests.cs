using Akka.Configuration;
using Akka.Hosting;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Hosting;
using Bank.Depot;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests how an application with Akka.Hosting takes the settings of the runbooks.</summary>
public sealed class RunbookSettingsTests
{
    [Fact]
    public void Option_names_the_backup_of_a_group_and_of_a_region()
    {
        var config = new AkkaConfigurationBuilder(new ServiceCollection(), "depot")
            .WithReplicatedActor<Accounts>("accounts", static options => options.RestoreFrom = "a.backup")
            .WithAggregates<Order>("orders", configure: static options => options.RestoreFrom = "o.backup").Configuration.Value;

        Assert.Equal("a.backup", GroupSettings.Create("accounts", config).RestoreFrom);
        Assert.Equal("o.backup", RegionSettings.Create("orders", config).RestoreFrom);
    }

    [Fact]
    public async Task Site_without_a_store_does_not_choose_among_several_data_folders()
    {
        await using var cluster = new DepotCluster { InitialMembers = 1 };
        var site = $$"""
            akka.persistence.smr.orders.snapshot-store.folder = "{{cluster.FolderOf(2).Replace('\\', '/')}}"
            akka.smr.site {
              name = east
              initial-primary = east
              nodes.east = ["n1=akka.tcp://depot@{{cluster.AddressOf(1)}}"]
              nodes.west = ["n2=akka.tcp://depot@{{cluster.AddressOf(2)}}"]
            }
            """;

        var refused = await Assert.ThrowsAsync<ConfigurationException>(() => cluster.StartHost(1, site));

        Assert.Contains("Set akka.persistence.smr.smr-site.snapshot-store.folder", refused.Message, StringComparison.Ordinal);
    }
}
