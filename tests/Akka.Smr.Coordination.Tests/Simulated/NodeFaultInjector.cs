using Akka.Smr.TestKit;

namespace Akka.Smr.Coordination.Tests.Simulated;

/// <summary>Kills, pauses, partitions and recovers nodes, as determined by the seed.</summary>
/// <param name="world">The world.</param>
/// <param name="startClients">Starts the clients on a node that has just started. Tasks of its previous incarnation never resume.</param>
/// <param name="verify">Called whenever a paused node resumes.</param>
internal sealed class NodeFaultInjector(CoordinationWorld world, Action<string> startClients, Action verify)
{
    private readonly SeededRandom _random = world.World.RandomOf("hardship");

    /// <summary>Runs the given number of fault steps, one to eight seconds apart, and then heals all nodes.</summary>
    public void Run(int steps)
    {
        foreach (var node in CoordinationWorld.Nodes)
            startClients(node);
        for (var step = 0; step < steps; step++)
        {
            world.World.RunFor(_random.Next(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(8)));
            InjectFault(_random.Pick(CoordinationWorld.Nodes));
        }

        Heal();
    }

    private void InjectFault(string node)
    {
        switch (_random.Next(5))
        {
            case 0 when world.World[node].State == NodeState.Running:
                world.World[node].Kill();
                break;
            case 1 when world.World[node].State == NodeState.Running:
                world.World[node].Pause();
                break;
            case 2:
                world.World.Network.Around(node).Partition();
                break;
            default:
                Heal();
                break;
        }
    }

    private void Heal()
    {
        world.World.Network.All.Heal();
        foreach (var node in CoordinationWorld.Nodes)
        {
            if (world.World[node].State == NodeState.Paused)
            {
                world.World[node].Resume();
                verify();
            }
            else if (world.World[node].State == NodeState.Down)
            {
                world.Start(node);
                startClients(node);
            }
        }
    }
}
