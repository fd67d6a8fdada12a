using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr.Hosting;
using Akka.Smr.Hosting.Testing;
using Akka.Smr.StateMachines;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Tolls.Tests;

public sealed class SetUpTests
{
    [Fact]
    public async Task Toll_is_counted_after_a_node_has_crashed()
    {
        await using var cluster = await HostedCluster.Start(
            akka => akka.WithTolls(), new() { Services = services => services.AddSingleton(new Tariff(3)) });
        Assert.Equal(3, await cluster.Get<Toll>("n1").Ask<int>(new Pass()));

        await cluster.Kill("n1");
        await cluster.WaitUntilServing();
        Assert.Equal(6, await cluster.Get<Toll>().Ask<int>(new Pass()));
    }
}

// The application passes this method to AddAkka.
public static class SetUp
{
    public static AkkaConfigurationBuilder WithTolls(this AkkaConfigurationBuilder akka) => akka
        .WithRemoting("127.0.0.1", 4051)
        .WithClustering(new ClusterOptions { SeedNodes = ["akka.tcp://tolls@127.0.0.1:4051"] })
        .WithReplicatedActor<Toll>("toll", options =>
        {
            options.BootstrapExpect = 3;
            options.DataFolder = "data";
        });
}

public sealed record Pass;
public sealed record Tariff(int Price);

public sealed class Toll : StateMachineActor
{
    private int _takings;

    public Toll(Tariff tariff)
    {
        Command<Pass>(_ => _takings += tariff.Price);
        Snapshot(() => _takings, saved => _takings = saved);
    }
}
