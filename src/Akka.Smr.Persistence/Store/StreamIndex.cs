using System.Buffers.Binary;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Store;

/// <summary>
/// Maps the sequence numbers of a persistence id to offsets. A row has the offsets of a run of consecutive numbers, under the last of them.
/// The newest run grows in the id's <see cref="StreamRow"/>, which each write changes anyway. So a checkpoint does not rewrite a page of
/// the index for every active id. Invariant: that open run comes after all rows of its id.
/// </summary>
/// <param name="tables">The tables.</param>
/// <param name="isSparse">Returns false if the running command must give each event a row, as release 1.2.0 does.</param>
internal sealed class StreamIndex(JournalTables tables, Func<bool> isSparse)
{
    // It determines the replicated state, so it must never change.
    private const int RunEvents = 32;

    private const int MaxScanRows = 256;

    /// <summary>Adds an id's newest event. The caller stores the stream's row.</summary>
    public void Append(string id, StreamRow stream, long number, long offset)
    {
        if (number != stream.OpenRunEnd + 1)
            CloseRun(id, stream);
        stream.OpenRun.Add(offset - stream.OpenRun.Sum());
        stream.OpenRunEnd = number;
        if (stream.OpenRun.Count == RunEvents || !isSparse())
            CloseRun(id, stream);
    }

    /// <summary>Gives an event its own row. The event must precede the id's open run.</summary>
    public void Insert(string id, long number, long offset) => tables.Offsets[(id, number)] = Numbers.ToRow(offset);

    /// <summary>Moves the open run to a row. The caller stores the stream's row.</summary>
    public void CloseRun(string id, StreamRow stream)
    {
        if (stream.OpenRun.Count > 0)
            tables.Offsets[(id, stream.OpenRunEnd)] = OpenRunOf(stream).Offsets;
        stream.OpenRun.Clear();
        stream.OpenRunEnd = 0;
    }

    /// <summary>Returns the first events in a range of numbers, whose upper bound is exclusive.</summary>
    public List<(long Number, long Offset)> Scan(string id, StreamRow stream, long from, long to, int limit, bool backwards = false)
    {
        var (open, expected) = (OpenRunOf(stream), (limit / RunEvents) + 1);
        var events = backwards
            ? Rows(id, to, long.MaxValue, 1, backwards: false).Take(1).Prepend(open).Concat(Rows(id, from, to, expected, backwards: true))
                .SelectMany(static run => run.Events().Reverse()).SkipWhile(one => one.Number >= to).TakeWhile(one => one.Number >= from)
            : Rows(id, from, long.MaxValue, expected, backwards: false).Append(open)
                .SelectMany(static run => run.Events()).SkipWhile(one => one.Number < from).TakeWhile(one => one.Number < to);
        return [.. events.Take(limit)];
    }

    /// <summary>Removes an id's events up to a number, and stores the stream's row if that changes it.</summary>
    public void RemoveUpTo(string id, StreamRow stream, long number)
    {
        foreach (var run in Rows(id, 0, long.MaxValue, 2, backwards: false).TakeWhile(run => run.First <= number))
        {
            if (run.Last <= number)
                tables.Offsets.Remove((id, run.Last));
            else
                tables.Offsets[(id, run.Last)] = run.Offsets[^((int)(run.Last - number) * sizeof(long))..];
        }

        if (stream.OpenRun.Count == 0 || OpenRunOf(stream) is var open && open.First > number)
            return;
        stream.OpenRun.Clear();
        foreach (var (_, offset) in open.Events().Where(one => one.Number > number))
            stream.OpenRun.Add(offset - stream.OpenRun.Sum());
        tables.SetStream(id, stream);
    }

    private static Run OpenRunOf(StreamRow stream)
    {
        var (offsets, offset) = (new byte[stream.OpenRun.Count * sizeof(long)], 0L);
        for (var i = 0; i < stream.OpenRun.Count; i++)
            BinaryPrimitives.WriteInt64LittleEndian(offsets.AsSpan(i * sizeof(long)), offset += stream.OpenRun[i]);
        return new Run(stream.OpenRunEnd, offsets);
    }

    /// <summary>Reads rows lazily, in growing pages, because their lengths are not known.</summary>
    private IEnumerable<Run> Rows(string id, long from, long to, int expected, bool backwards)
    {
        for (var limit = expected; from < to; limit = Math.Min(4 * limit, MaxScanRows))
        {
            var rows = tables.Offsets.Scan((id, from), (id, to), limit, backwards);
            foreach (var (key, offsets) in rows)
                yield return new Run(key.Number, offsets);
            if (rows.Count < limit)
                yield break;
            (from, to) = backwards ? (from, rows[^1].Key.Number) : (rows[^1].Key.Number + 1, to);
        }
    }

    private sealed record Run(long Last, byte[] Offsets)
    {
        public long First => Last - (Offsets.Length / sizeof(long)) + 1;

        public IEnumerable<(long Number, long Offset)> Events() => Enumerable.Range(0, Offsets.Length / sizeof(long))
            .Select(i => (First + i, BinaryPrimitives.ReadInt64LittleEndian(Offsets.AsSpan(i * sizeof(long)))));
    }
}
