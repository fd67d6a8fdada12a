using Akka.Smr.TestKit.Loop;

namespace Akka.Smr.TestKit.Storage;

/// <summary>The store refused a write: nothing was written.</summary>
internal sealed class WriteRejectedException() : IOException("the write was rejected");

internal enum RowChangeKind
{
    /// <summary>Inserts a new row. The whole write fails if the row exists.</summary>
    Insert,

    /// <summary>Inserts, replaces or removes a row.</summary>
    Put,
}

/// <summary>The change to one row in a write. A null row removes it.</summary>
internal readonly record struct RowChange(RowChangeKind Kind, string Key, long Number, byte[]? Row);

/// <summary>An atomic write, like a database transaction.</summary>
/// <param name="process">The process that waits for the result.</param>
/// <param name="what">The write's description in the trace.</param>
/// <param name="hash">Distinguishes the write from others in the trace.</param>
/// <param name="changes">Computes the changes from the rows at the time of execution.</param>
/// <param name="done">Receives the result: null, or the error.</param>
internal sealed class DiskWrite(
    Incarnation process, string what, ulong hash, Func<DiskRows, IReadOnlyList<RowChange>> changes, Action<Exception?> done)
{
    public Incarnation Process => process;

    public ulong Hash => hash;

    public Action<Exception?> Done => done;

    public WriteFault? Fault { get; init; }

    /// <summary>True if the write needs space.</summary>
    public bool NeedsSpace { get; init; }

    public static DiskWrite Of(Incarnation process, IReadOnlyList<RowChange> rows, WriteFault? fault, Action<Exception?> done)
    {
        var hash = (ulong)rows.Count;
        foreach (var (_, key, number, row) in rows)
        {
            hash = StableHash.Add(hash, StableHash.Of(key) ^ (ulong)number);

            // Skip the header, which contains the real time and the writer id that Akka.Persistence assigned.
            hash = StableHash.Add(hash, row is null ? 0 : StableHash.Of(row.AsSpan(StoredRow.HeaderLength(row))));
        }

        var what = rows.Count == 0 ? "nothing" : $"{rows[0].Key}@{rows[0].Number}..{rows[^1].Number}";
        return new DiskWrite(process, what, hash, _ => rows, done) { Fault = fault, NeedsSpace = true };
    }

    public IReadOnlyList<RowChange> ChangesTo(DiskRows rows) => changes(rows);

    public override string ToString() => what;
}
