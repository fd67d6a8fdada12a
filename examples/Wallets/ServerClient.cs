using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr.Persistence.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Wallets;

/// <summary>Runs the wallets in this process, on the journal of <c>smr dev</c> or <c>smr serve</c>.</summary>
internal static class ServerClient
{
    /// <summary>Makes deposits until a line is read. Returns true if the projection and the balances match the receipts.</summary>
    /// <param name="ports">The port of this process, and the peer ports of the servers.</param>
    public static async Task<bool> Run(int[] ports)
    {
        using var host = new HostBuilder().ConfigureServices(services => services.AddAkka("bank", akka => Configure(akka, ports))).Build();
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();

        // The journal may have the wallets of earlier runs.
        var prefix = $"{Guid.NewGuid():N}-";
        var (customers, projection) = (new Customers(ActorRegistry.For(system).Get<Wallet>(), prefix), new Projection(system, prefix));
        using var stop = new CancellationTokenSource();
        var projecting = projection.Run(stop.Token);
        await customers.DepositDuring(Task.CompletedTask);
        var before = customers.Receipts;

        Console.WriteLine("Depositing. Type \"kill journal\" in smr dev, and then press Enter here.");
        await customers.DepositDuring(Task.Run(Console.ReadLine));
        var isExact = await Story.Compare(customers, projection);
        var stopped = before.Zip(customers.Receipts).Count(wallet => wallet.First.Incarnation != wallet.Second.Incarnation);
        Console.WriteLine($"  {stopped} wallets stopped.");
        await stop.CancelAsync();
        await projecting;
        await host.StopAsync();
        return isExact;
    }

    private static void Configure(AkkaConfigurationBuilder akka, int[] ports) => akka
        .WithRemoting("127.0.0.1", ports[0])
        .WithClustering(new ClusterOptions { SeedNodes = [$"akka.tcp://bank@127.0.0.1:{ports[0]}"] })
        .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
        .WithReplicatedJournal(journal =>
        {
            // This node is not among the members, so it stores nothing. The servers are not in its cluster.
            journal.Members = [.. Node.Members.Zip(ports[1..], (name, port) => $"{name}=akka.tcp://smr@127.0.0.1:{port}")];
            journal.WithEventAdapter<MoneyTagger>(typeof(Deposited));
        })
        .WithShardRegion<Wallet>(
            "wallet",
            id => Props.Create<Wallet>(id, Node.Shop),
            HashCodeMessageExtractor.Create(12, message => (message as Deposit)?.Wallet),
            new ShardOptions());
}
