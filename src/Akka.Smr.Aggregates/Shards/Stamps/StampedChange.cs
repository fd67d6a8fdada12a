using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Aggregates.Shards.Stamps;

/// <summary>
/// A decision's change together with its stamp. It starts with a value that is invalid in an <see cref="AggregateChange"/>, so a version
/// without stamps stops at it instead of skipping it. See <c>StampedChange</c> in <c>aggregates.proto</c>.
/// </summary>
/// <param name="Stamp">The stamp.</param>
/// <param name="Change">The change of any other kind; empty if the decision only closes the stamp.</param>
internal sealed record StampedChange(long Stamp, ReadOnlyMemory<byte> Change)
{
    private const int HeaderBytes = 32;
    private const int MarkerField = 12;
    private const int MarkerValue = 125;

    /// <summary>True if the change's events get the stamp. Without a change, true if the stamp is not pinned.</summary>
    public bool IsForOrder { get; init; }

    /// <summary>The staged result of <see cref="Change"/>; null if there is nothing to apply.</summary>
    public object? Staged { get; set; }

    public static bool IsOne(ReadOnlySpan<byte> change) => change is [MarkerField << 3, MarkerValue, ..];

    public static StampedChange Decode(ReadOnlyMemory<byte> bytes)
    {
        var (stamp, change, isForOrder) = (0L, ReadOnlyMemory<byte>.Empty, false);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 1)
                stamp = (long)reader.Fixed64();
            else if (reader.Field == 2)
                change = reader.Bytes();
            else if (reader.Field == 3)
                isForOrder = reader.Bool();
        }

        return new StampedChange(stamp, change) { IsForOrder = isForOrder };
    }

    public byte[] Encode()
    {
        var writer = new ProtoWriter(HeaderBytes + Change.Length);
        writer.Int64(MarkerField, MarkerValue);
        writer.Fixed64(1, Stamp);
        writer.Bytes(2, Change.Span);
        writer.Bool(3, IsForOrder);
        return writer.ToArray();
    }
}
