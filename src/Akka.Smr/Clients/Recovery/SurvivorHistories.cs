using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Clients.Recovery;

/// <summary>
/// Compares the committed entries of survivors. A recovery or a promotion replaces all their logs with one, so the operator must choose if
/// they contradict each other.
/// </summary>
internal static class SurvivorHistories
{
    /// <summary>Describes the survivors that have committed different entries at one index, with the remedy; null if none have.</summary>
    public static string? FindConflict(string group, IEnumerable<SurvivorReport> survivors) => FindConflict(
        group,
        survivors.Where(static report => !report.Self.IsWitness && report.LastCommitted != default).ToList(),
        static report => (SurvivorSet.NameOf(report), report.LastCommitted.Id.Index.Value),
        static (shorter, longer) => shorter.Group == longer.Group && longer.Lineage.Contradicts(shorter.LastCommitted));

    /// <summary>Does the same for any description of replicas.</summary>
    /// <typeparam name="T">The description of a replica.</typeparam>
    /// <param name="group">The group's name.</param>
    /// <param name="replicas">The replicas.</param>
    /// <param name="describe">Returns a replica's node, and the index of its last committed entry.</param>
    /// <param name="isMissing">Returns true if the last committed entry of the first replica is not in the log of the second.</param>
    public static string? FindConflict<T>(
        string group, IReadOnlyList<T> replicas, Func<T, (string Node, long Index)> describe, Func<T, T, bool> isMissing)
    {
        foreach (var one in replicas)
        {
            if (Against(one) is [var second, ..] others)
            {
                return $"The replicas of \"{group}\" have two histories: one on {Names(Against(second))}, and one on {Names(others)}. Each "
                    + "has committed entries that the other lacks, typically because members were started from old copies of their "
                    + "storage. Copy the storage of these nodes. Then stop or wipe those whose history is not to be kept, and try again.";
            }
        }

        return null;

        List<T> Against(T one) => [.. replicas.Where(other => Lacks(one, other) || Lacks(other, one))];

        bool Lacks(T longer, T shorter) => describe(shorter).Index <= describe(longer).Index && isMissing(shorter, longer);

        string Names(List<T> side) => string.Join(" and ", side.Select(describe).Select(static one => $"{one.Node} (index {one.Index})"));
    }
}
