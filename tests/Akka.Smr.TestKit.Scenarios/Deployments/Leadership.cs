namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Chooses the leader of a simulated group.</summary>
internal static class Leadership
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    public static void MakeLeader(this SimulatedWorld world, SimulatedGroup group, string node)
    {
        var client = Smr.Get(world[node].System).Client(group.Name);
        while (world.RunUntil(client.Status(), Timeout).Role != "Leader")
            world.RunUntil(client.TransferLeadership(node), Timeout);
    }
}
