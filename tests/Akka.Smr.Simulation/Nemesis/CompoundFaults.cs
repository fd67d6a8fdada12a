using Akka.Smr.Raft.Membership;
using Akka.Smr.Simulation.Clients;
using Akka.Smr.Simulation.Linearizability;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Nemesis;

/// <summary>Combinations of faults that must occur in a specific order and would rarely do so at random.</summary>
internal sealed class CompoundFaults(SimulatedGroup group, FaultInjector injector)
{
    // After this time, earlier requests have reached all members.
    private const long DrainTime = 100 * SimulationParameters.Ms;

    private const int StrandedCommands = 20;

    private long _stranded;

    /// <summary>
    /// Two followers fall so far behind that they need a snapshot. One receives it quickly and becomes leader while the other is still
    /// receiving the same snapshot.
    /// </summary>
    public void ChangeLeaderDuringSnapshot(long duration, SplitMixRandom random)
    {
        var count = group.Nodes.Count;
        var first = random.Below(count);
        var second = (first + 1 + random.Below(count - 1)) % count;
        if (group.FindLeader() is { } leader && (leader.Number == first || leader.Number == second))
            return;
        injector.CutLinks(duration, (from, to) => from == first || to == first || from == second || to == second);
        injector.Later(duration, () =>
        {
            for (var from = 0; from < count; from++)
                injector.SlowLink(from, second, 100 * SimulationParameters.Ms, 2_500 * SimulationParameters.Ms);
        });
        injector.Later(duration + (random.Between(100, 500) * SimulationParameters.Ms), () =>
            group.FindLeader()?.RequestTransfer(new MemberId(first + 1)));
    }

    /// <summary>
    /// An isolated leader accepts commands until it steps down, so its log is the longest but has the oldest term. When it returns, its
    /// successor dies and forces an election.
    /// </summary>
    public void StrandLeader(long duration, SplitMixRandom random)
    {
        if (group.FindLeader() is not { } leader)
            return;
        injector.CutLinks(duration, (from, to) => from == leader.Number || to == leader.Number);
        for (var i = 0; i < StrandedCommands; i++)
        {
            // A command that only reads, of an operation that no client has.
            var bytes = new byte[Command.Bytes];
            new Command(OperationKind.Get, 0, 0, 0, -++_stranded).Write(bytes);
            leader.ProposeProbe(bytes);
        }

        injector.Later(duration, () =>
        {
            if (group.IsHealed || group.FindLeader() is not { } successor || successor == leader)
                return;
            if (leader.IsUp && leader.LastEntry.Index > successor.LastEntry.Index)
                group.Coverage.Count(CoveragePoint.OlderLogIsLonger);
            injector.Kill(successor, random.Between(400 * SimulationParameters.Ms, 1_500 * SimulationParameters.Ms));
        });
    }

    /// <summary>
    /// While the clients are silent, one follower is cut off from the leader. It has the whole log and would be elected if the others were
    /// not sticky. Then the leader is isolated and the other members restart at the same moment, which erases their in-memory promises to
    /// it.
    /// </summary>
    public void CampaignAfterRestarts(long duration, SplitMixRandom random)
    {
        if (group.FindLeader() is not { Configuration: { } configuration } leader)
            return;
        var challengers = group.Nodes.FindAll(
            node => node != leader && configuration.Find(node.Disk.Identity) is { IsVoter: true, IsWitness: false });
        if (challengers.Count == 0)
            return;
        var challenger = challengers[random.Below(challengers.Count)];
        var restartsAfter = DrainTime + duration;
        group.Silences++;
        injector.Later(restartsAfter + DrainTime, () => group.Silences--);
        injector.Later(
            DrainTime, () =>
                injector.CutLinks(duration, (from, to) =>
                    (from == leader.Number && to == challenger.Number) || (from == challenger.Number && to == leader.Number)));
        injector.Later(restartsAfter, () =>
        {
            if (leader.HoldsLease)
                group.Coverage.Count(CoveragePoint.VotersRestartedUnderLease);
            injector.CutLinks(500 * SimulationParameters.Ms, (from, to) => from == leader.Number || to == leader.Number);
            foreach (var other in group.Nodes)
            {
                if (other != leader && other != challenger && !group.IsHealed)
                    injector.Kill(other, random.Between(1, 20 * SimulationParameters.Ms));
            }
        });
    }
}
