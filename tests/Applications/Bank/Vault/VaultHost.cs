using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Persistence.Log;
using Akka.Remote;
using Akka.Remote.Transport;
using Akka.Smr;

namespace Bank.Vault;

/// <summary>
/// A host with one cluster singleton. Its arguments are the folder that all nodes share, and HOCON files, highest priority first. Each line
/// of input lists node addresses from which this node is partitioned immediately: traffic is dropped in both directions, and no connection
/// is closed.
/// </summary>
internal static class VaultHost
{
    public static async Task Run(string folder, string[] files)
    {
        var config = HoconFiles.Read(files);
        using var system = ActorSystem.Create("bank", config.WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig));
        system.ActorOf(
            ClusterSingletonManager.Props(Props.Create(() => new Cashier(folder)), ClusterSingletonManagerSettings.Create(system)),
            "cashier");
        Akka.Cluster.Cluster.Get(system).RegisterOnMemberUp(() => Console.WriteLine("up"));
        new Thread(() => PartitionOnInput(system)) { IsBackground = true }.Start();
        await system.WhenTerminated.ConfigureAwait(false);
    }

    private static void PartitionOnInput(ActorSystem system)
    {
        while (Console.In.ReadLine() is { } line)
        {
            foreach (var node in line.Split(' '))
            {
                var transport = ((RemoteActorRefProvider)((ExtendedActorSystem)system).Provider).Transport;
                transport.ManagementCommand(
                    new SetThrottle(Address.Parse(node), ThrottleTransportAdapter.Direction.Both, Blackhole.Instance)).Wait();
            }

            Console.WriteLine($"cut off from {line}");
        }
    }
}
