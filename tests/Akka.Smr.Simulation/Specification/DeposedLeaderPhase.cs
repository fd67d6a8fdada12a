using Akka.Smr.Raft;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Specification;

/// <summary>
/// Reads from a leader that has been replaced and does not know it. Under random faults, check-quorum nearly always ends its leadership
/// first, which hides a defect in the confirmation of reads. This phase almost stops clocks, so it is only for groups without leases.
/// </summary>
internal static class DeposedLeaderPhase
{
    private const long SettlingTime = 1_500 * SimulationParameters.Ms;

    /// <summary>Cuts off a minority with the leader, lets the others elect a successor, and then reads from the minority.</summary>
    public static void Run(SimulatedGroup group)
    {
        group.Heal();
        group.Clients.ForEach(static client => client.Sleep(long.MaxValue / 4));
        group.RunUntil(group.Now + SettlingTime);
        if (group.FindLeader() is not { Configuration: { } configuration } leader)
            return;

        var followers = group.Nodes.FindAll(node => node != leader && configuration.Find(node.Disk.Identity) is { IsVoter: true });
        var minority = followers.Take((followers.Count / 2) - 1).Append(leader).ToList();
        minority.ForEach(static node => node.Drift(NodeClock.Accurate / 1000));
        group.Cut((from, to) => minority.Contains(group.Nodes[from]) != minority.Contains(group.Nodes[to]));

        // The first reads wake a quiesced majority.
        ReadFrom(group, followers.Except(minority));
        ReadFrom(group, minority);
    }

    private static void ReadFrom(SimulatedGroup group, IEnumerable<SimulatedNode> nodes)
    {
        foreach (var node in nodes)
        {
            var waiter = group.NextWaiter();
            node.Waiters.Register(waiter);
            node.Step(Input.ReadRequested(new[] { waiter }, ReadMode.ReadIndex));
        }

        group.RunUntil(group.Now + SettlingTime);
    }
}
