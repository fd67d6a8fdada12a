using Akka.Smr.Raft.Log;

namespace Akka.Smr.Replicas;

/// <summary>
/// Compares the digests that members report for the same applied index. A difference means that the state machine is not deterministic, and
/// it is then unknown which replies are correct. With three or more reports, the member that disagrees with the majority is identified.
/// </summary>
internal sealed class DivergenceDetector
{
    // Members report the same indexes at almost the same time. Reports from a member that lags further than this are ignored.
    private const int KeptIndexes = 16;

    private readonly SortedDictionary<LogIndex, SortedDictionary<string, byte[]>> _reports = new(
        Comparer<LogIndex>.Create(static (left, right) => left.Value.CompareTo(right.Value)));

    /// <summary>
    /// Records a member's digest. Returns the members that differ from the majority of the reports at that index, or all reporting members
    /// if there is no majority. The result is empty while all agree.
    /// </summary>
    public IReadOnlyList<string> Record(LogIndex at, string member, ReadOnlySpan<byte> digest)
    {
        if (!_reports.TryGetValue(at, out var reports))
        {
            if (_reports.Count == KeptIndexes)
            {
                if (at < _reports.Keys.First())
                    return [];
                _reports.Remove(_reports.Keys.First());
            }

            _reports[at] = reports = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        }

        reports[member] = digest.ToArray();
        return FindDiverged(reports);
    }

    private static List<string> FindDiverged(SortedDictionary<string, byte[]> reports)
    {
        foreach (var candidate in reports.Values)
        {
            var diverged = new List<string>();
            foreach (var (member, digest) in reports)
            {
                if (!digest.AsSpan().SequenceEqual(candidate))
                    diverged.Add(member);
            }

            if (2 * diverged.Count < reports.Count)
                return diverged;
        }

        return [.. reports.Keys];
    }
}
