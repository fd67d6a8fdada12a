using Akka.Smr.Raft.Log;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>Checks that a leader sends TimeoutNow only when its whole log is durable on the target (§3.10).</summary>
internal static class TransferRule
{
    /// <summary>A leader sends TimeoutNow to a member.</summary>
    public static void OnTimeoutNow(int leader, EntryId last, int target, ShadowLog durable)
    {
        if (!durable.Holds(last.Index.Value, last.Term.Value))
            throw new RuleViolationException(
                nameof(TransferRule), $"disk {leader} has {last} and invites disk {target}, which has only {durable.Last} durable");
    }
}
