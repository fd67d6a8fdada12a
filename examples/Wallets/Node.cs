using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote;
using Akka.Remote.Hosting;
using Akka.Remote.Transport;
using Akka.Smr.Persistence.Hosting;
using Microsoft.Extensions.Hosting;

namespace Wallets;

/// <summary>
/// Starts the nodes of the example on this machine. n1, n2 and n3 host the wallets and the journal. The shop has a proxy of each.
/// </summary>
/// <param name="ports">The ports of the shop, n1, n2 and n3.</param>
/// <param name="folder">The parent of all nodes' data folders.</param>
internal sealed class Node(IReadOnlyList<int> ports, string folder)
{
    public const string Shop = "shop";
    public static readonly string[] Members = ["n1", "n2", "n3"];

    private const string Role = "wallets";

    // The throttle adapter simulates the partition. The story downs nodes itself and shortens the intervals, so that it runs quickly.
    // An application would keep the split brain resolver and the default intervals.
    private const string Settings = """
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          remote.dot-netty.tcp.transport-class = "Akka.Remote.Sockets.SocketTransport, Akka.Remote.Sockets"
          remote.dot-netty.tcp.applied-adapters = [trttl]
          cluster {
            downing-provider-class = "Akka.Cluster.NoDowning, Akka.Cluster"
            gossip-interval = 200 ms
            leader-actions-interval = 200 ms
            periodic-tasks-initial-delay = 200 ms
            sharding { retry-interval = 500 ms, rebalance-interval = 1 h }
          }
        }
        """;

    public string FolderOf(string name) => Path.Combine(folder, name);

    public Address AddressOf(string name) => new("akka.trttl.tcp", "bank", "127.0.0.1", ports[Array.IndexOf(Members, name) + 1]);

    public async Task<IHost> Start(string name)
    {
        var host = new HostBuilder().ConfigureServices(services => services.AddAkka("bank", akka => Configure(akka, name))).Build();
        await host.StartAsync();
        return host;
    }

    /// <summary>Drops all messages between this node and the others.</summary>
    public async Task Isolate(ActorSystem system)
    {
        var transport = ((IRemoteActorRefProvider)((ExtendedActorSystem)system).Provider).Transport;
        foreach (var other in Members.Append(Shop).Select(AddressOf).Where(address => address != transport.DefaultAddress))
            await transport.ManagementCommand(new SetThrottle(other, ThrottleTransportAdapter.Direction.Both, Blackhole.Instance));
    }

    private void Configure(AkkaConfigurationBuilder akka, string name)
    {
        akka.WithRemoting("127.0.0.1", AddressOf(name).Port)
            .WithClustering(new ClusterOptions
            {
                SeedNodes = [AddressOf(Shop).ToString()],
                Roles = name == Shop ? [] : [Role],
                MinimumNumberOfMembers = Members.Length + 1,
            })
            .AddHocon(Settings, HoconAddMode.Prepend);

        // This call replaces the database.
        akka.WithReplicatedJournal(journal =>
        {
            journal.Members = [.. Members.Select(member => $"{member}={AddressOf(member)}")];
            journal.DataFolder = FolderOf(name);
            journal.WithEventAdapter<MoneyTagger>(typeof(Deposited));
        });

        var extractor = HashCodeMessageExtractor.Create(12, message => (message as Deposit)?.Wallet);
        if (name == Shop)
            akka.WithShardRegionProxy<Wallet>("wallet", Role, extractor);
        else
            akka.WithShardRegion<Wallet>("wallet", id => Props.Create<Wallet>(id, name), extractor, new ShardOptions { Role = Role });
    }
}
