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

    private readonly SortedDictionary<LogIndex, SortedDictionary<string, byte[]>> _told = new(Comparer<LogIndex>.Create(static (left, right) => left.Value.CompareTo(right.Value)));

    /// <summary>
    /// Records a member's digest. Returns the members that differ from the majority of the reports at that index, or all reporting members
    /// if there is no majority. The result is empty while all agree.
    /// </summary>
    public IReadOnlyList<string> Tell(LogIndex at, string member, ReadOnlySpan<byte> digest)
    {
        if (!_told.TryGetValue(at, out var told))
        {
            if (_told.Count == KeptIndexes)
            {
                if (at < _told.Keys.First())
                    return [];
                _told.Remove(_told.Keys.First());
            }

            _told[at] = told = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        }

        told[member] = digest.ToArray();
        return Odd(told);
    }

    private static List<string> Odd(SortedDictionary<string, byte[]> told)
    {
        foreach (var candidate in told.Values)
        {
            var odd = new List<string>();
            foreach (var (member, digest) in told)
            {
                if (!digest.AsSpan().SequenceEqual(candidate))
                    odd.Add(member);
            }

            if (2 * odd.Count < told.Count)
                return odd;
        }

        return [.. told.Keys];
    }
}
