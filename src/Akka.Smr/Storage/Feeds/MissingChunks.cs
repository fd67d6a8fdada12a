using System.Buffers.Binary;
using System.Collections;
using System.Numerics;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Storage.Feeds;

/// <summary>
/// A sorted set of chunk numbers, kept as runs of consecutive ones. A new member lacks a whole feed, which is one run, so its work for each
/// fetched chunk does not depend on the feed's length.
/// </summary>
internal sealed class MissingChunks : IReadOnlyCollection<long>
{
    private const int StoredEvery = 64;

    // Sorted, and neither overlapping nor adjacent.
    private readonly List<(long First, long Last)> _runs = [];

    public int Count { get; private set; }

    /// <summary>
    /// True if the set should be stored after a removal. Until then, a restart fetches the removed chunks again. A large set is stored less
    /// often.
    /// </summary>
    public bool IsWorthStoring => Count % Math.Max(StoredEvery, BitOperations.RoundUpToPowerOf2((uint)Count / StoredEvery)) == 0;

    public bool Contains(long number) => FirstReaching(number) is var at && at < _runs.Count && _runs[at].First <= number;

    /// <summary>Returns false if the set already has the number.</summary>
    public bool Add(long number)
    {
        if (Contains(number))
            return false;
        var at = FirstReaching(number - 1);
        var (first, last, end) = (number, number, at);
        for (; end < _runs.Count && _runs[end].First <= number + 1; end++)
            (first, last) = (Math.Min(first, _runs[end].First), Math.Max(last, _runs[end].Last));
        _runs.RemoveRange(at, end - at);
        _runs.Insert(at, (first, last));
        Count++;
        return true;
    }

    /// <summary>Returns false if the set lacks the number.</summary>
    public bool Remove(long number)
    {
        if (!Contains(number))
            return false;
        var at = FirstReaching(number);
        var (first, last) = _runs[at];
        _runs.RemoveAt(at);
        if (number < last)
            _runs.Insert(at, (number + 1, last));
        if (number > first)
            _runs.Insert(at, (first, number - 1));
        Count--;
        return true;
    }

    public void RemoveBelow(long number)
    {
        while (Count > 0 && _runs[0].First < number)
            Remove(_runs[0].First);
    }

    /// <summary>Returns the highest number that is below a number; zero for none.</summary>
    public long LastBelow(long number) => Contains(number - 1) ? number - 1
        : FirstReaching(number - 1) is > 0 and var at ? _runs[at - 1].Last
        : 0;

    /// <summary>Returns the numbers that are above a number, in order.</summary>
    public IEnumerable<long> Above(long number)
    {
        for (var at = FirstReaching(number + 1); at < _runs.Count; at++)
        {
            for (var next = Math.Max(number + 1, _runs[at].First); next <= _runs[at].Last; next++)
                yield return next;
        }
    }

    /// <summary>Returns the number of events in those of the chunks that a feed retains.</summary>
    public long EventsIn(FeedState feed) => feed.Closed.IsEmpty ? 0 : _runs.Sum(run =>
        feed.ChunkAt(Math.Max(run.First, feed.Closed[0].Number)) is { } first
        && feed.ChunkAt(Math.Min(run.Last, feed.Closed[^1].Number)) is { } last
            ? feed.CountAfter(first.First - 1) - feed.CountAfter(last.Last)
            : 0);

    /// <summary>Returns the stored form: each number as a little-endian int64.</summary>
    public byte[] Encode()
    {
        var list = new byte[Count * sizeof(long)];
        foreach (var (at, number) in this.Index())
            BinaryPrimitives.WriteInt64LittleEndian(list.AsSpan(sizeof(long) * at), number);
        return list;
    }

    /// <summary>Adds the numbers of a stored form.</summary>
    public void AddEncoded(ReadOnlySpan<byte> list)
    {
        for (; list.Length >= sizeof(long); list = list[sizeof(long)..])
            Add(BinaryPrimitives.ReadInt64LittleEndian(list));
    }

    public IEnumerator<long> GetEnumerator() => Above(long.MinValue).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Returns the position of the first run that ends at or after a number.</summary>
    private int FirstReaching(long number)
    {
        var (low, high) = (0, _runs.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _runs[middle].Last >= number ? (low, middle) : (middle + 1, high);
        }

        return low;
    }
}
