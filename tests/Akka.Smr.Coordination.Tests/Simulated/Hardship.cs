using Akka.Smr.TestKit;

namespace Akka.Smr.Coordination.Tests.Simulated;

/// <summary>Kills, pauses, partitions and recovers nodes, as determined by the seed.</summary>
/// <param name="world">The world.</param>
/// <param name="enter">Starts the clients on a node that has just started. Tasks of its previous incarnation never resume.</param>
/// <param name="judge">Called whenever a paused node resumes.</param>
internal sealed class Hardship(CoordinationWorld world, Action<string> enter, Action judge)
{
    private readonly SeededRandom _chance = world.World.RandomOf("hardship");

    /// <summary>Runs the given number of fault steps, one to eight seconds apart, and then heals all nodes.</summary>
    public void Play(int strokes)
    {
        foreach (var node in CoordinationWorld.Nodes)
            enter(node);
        for (var stroke = 0; stroke < strokes; stroke++)
        {
            world.World.RunFor(_chance.Next(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(8)));
            Strike(_chance.Pick(CoordinationWorld.Nodes));
        }

        Heal();
    }

    private void Strike(string node)
    {
        switch (_chance.Next(5))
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
                judge();
            }
            else if (world.World[node].State == NodeState.Down)
            {
                world.Start(node);
                enter(node);
            }
        }
    }
}
