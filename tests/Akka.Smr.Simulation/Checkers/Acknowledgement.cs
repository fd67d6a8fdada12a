using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that a follower acknowledges only entries that are durable on its own disk and match the leader's log (§3.5, §10.2.1).
/// </summary>
internal static class Acknowledgement
{
    /// <summary>A follower acknowledges everything up to an index to the leader of a term.</summary>
    /// <param name="disk">The follower.</param>
    /// <param name="term">The term of the leader that receives the acknowledgement.</param>
    /// <param name="index">The acknowledged index.</param>
    /// <param name="durable">The follower's durable log.</param>
    /// <param name="leaderTermAt">
    /// Returns the term of an entry in the leader's log, or -1 if there is none. Null if that member no longer leads the term.
    /// </param>
    public static void OnAcknowledge(int disk, long term, long index, ShadowLog durable, Func<long, long>? leaderTermAt)
    {
        if (index <= durable.Base.Index.Value)
            return;

        var held = durable.TermAt(index);
        if (held < 0)
            throw new RuleViolationException(
                nameof(Acknowledgement), $"disk {disk} acknowledges {index} and has only {durable.Last} durable");
        if (held > term)
            throw new RuleViolationException(
                nameof(Acknowledgement),
                $"disk {disk} acknowledges {index} to the leader of term {term} and has an entry of term {held} there");

        // Only the leader of a term creates its entries, so an entry of this term certainly matches the leader's.
        if (held == term || leaderTermAt is null)
            return;
        var theirs = leaderTermAt(index);
        if (held != theirs)
            throw new RuleViolationException(
                nameof(Acknowledgement),
                $"disk {disk} acknowledges {index}@{held} to the leader of term {term}, which has term {theirs} there");
    }
}
