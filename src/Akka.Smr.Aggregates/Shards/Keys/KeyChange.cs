using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>
/// A decision's change together with the keys that it stores. It starts with a value that is invalid in an <see cref="AggregateChange"/>,
/// so a version without keys stops at it instead of skipping it. See <c>KeyChange</c> in <c>aggregates.proto</c>.
/// </summary>
/// <param name="Rows">The rows to store.</param>
/// <param name="Time">The shard's cluster time at the decision.</param>
/// <param name="SweptSlice">A further slice whose expired keys are removed. It rotates, so that idle slices lose theirs too.</param>
/// <param name="Change">The change to the aggregates.</param>
internal sealed record KeyChange(List<KeyRow> Rows, long Time, int SweptSlice, ReadOnlyMemory<byte> Change)
{
    private const int ExpectedBytes = 256;
    private const int MarkerField = 12;
    private const int MarkerValue = 126;

    /// <summary>True if the leader has found no row for any of the keys, not even an expired one.</summary>
    public bool HasOnlyNewKeys { get; init; }

    /// <summary>The staged result of <see cref="Change"/>; null if there is nothing to apply.</summary>
    public object? Staged { get; set; }

    public static bool IsOne(ReadOnlySpan<byte> change) => change is [MarkerField << 3, MarkerValue, ..];

    public static KeyChange Decode(ReadOnlyMemory<byte> bytes)
    {
        var (rows, time, slice, change, areNew) = (new List<KeyRow>(1), 0L, 0, ReadOnlyMemory<byte>.Empty, false);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 1)
                rows.Add(KeyRow.Read(reader.Bytes()));
            else if (reader.Field == 2)
                time = reader.Count();
            else if (reader.Field == 3)
                slice = reader.Small(Slices.Count - 1);
            else if (reader.Field == 4)
                change = reader.Bytes();
            else if (reader.Field == 5)
                areNew = reader.Bool();
        }

        return new KeyChange(rows, time, slice, change) { HasOnlyNewKeys = areNew };
    }

    public byte[] Encode()
    {
        var writer = new ProtoWriter(ExpectedBytes + Change.Length);
        writer.Int64(MarkerField, MarkerValue);
        foreach (var row in Rows)
            writer.Bytes(1, row.Bytes);
        writer.Int64(2, Time);
        writer.Int64(3, SweptSlice);
        writer.Bytes(4, Change.Span);
        writer.Bool(5, HasOnlyNewKeys);
        return writer.ToArray();
    }
}
