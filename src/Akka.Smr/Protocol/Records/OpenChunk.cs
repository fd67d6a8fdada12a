using Akka.Smr.Values.Canonical;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The newest events of a feed. Adding an event returns a new value that shares the buffer and writes after the range that this value
/// reads. So a value that was passed to another actor does not change, and nothing is copied. This requires that events are added only to
/// the newest value, which the state machine ensures.
/// </summary>
/// <param name="Number">The number that the chunk will have when it is closed.</param>
/// <param name="First">The sequence number of its first event, or of the next event if it is empty.</param>
/// <param name="Count">The number of events.</param>
/// <param name="EndedAtTicks">The cluster time of its last event.</param>
/// <param name="Events">The events, encoded by <see cref="EventBytes"/>.</param>
internal sealed record OpenChunk(long Number, long First, int Count, long EndedAtTicks, ReadOnlyMemory<byte> Events)
{
    /// <summary>
    /// The maximum size of a chunk. It determines the chunk boundaries, so it must be the same on every replica and can never change.
    /// It applies to <see cref="Length"/>.
    /// </summary>
    public const int MaxBytes = 64 * 1024;

    private const int MinBufferBytes = 1024;

    /// <summary>The size of <see cref="EventBytes.Compared"/>, which is the same on every replica.</summary>
    public int Length { get; private init; } = EventBytes.Compared(Events.Span).Length;

    /// <summary>
    /// True if an event has a set or dictionary that other replicas may have written in another order. Stores cannot deserialize events,
    /// so the chunk's digest then covers which bytes each payload has, but not their positions.
    /// </summary>
    public bool IgnoresOrder { get; init; }

    private byte[] Buffer { get; init; } = [];

    /// <summary>Returns true if an event fits in the chunk.</summary>
    public bool HasRoomFor(ReadOnlySpan<byte> payload) =>
        Length + EventBytes.SizeOf(payload.Length) <= MaxBytes || LengthWith(payload) <= MaxBytes;

    /// <summary>Returns the chunk with one more event.</summary>
    public OpenChunk Add(ReadOnlySpan<byte> payload, long utcTicks, long nowTicks)
    {
        var length = Events.Length + EventBytes.SizeOf(payload.Length);
        var buffer = Buffer;
        if (buffer.Length < length)
        {
            // A feed that has filled one chunk will fill the next.
            var doubled = Math.Max(Math.Max(MinBufferBytes, 2 * buffer.Length), length);
            buffer = new byte[length > MaxBytes ? doubled : Number > 1 ? MaxBytes : Math.Min(MaxBytes, doubled)];
            Events.Span.CopyTo(buffer);
        }

        EventBytes.Write(buffer.AsSpan(Events.Length), payload, utcTicks);
        return this with
        {
            Count = Count + 1,
            EndedAtTicks = nowTicks,
            Events = buffer.AsMemory(0, length),
            Length = LengthWith(payload),
            Buffer = buffer,
        };
    }

    /// <summary>Returns the full chunk, ready to be stored.</summary>
    public FilledChunk Close() =>
        new(new FeedChunk(Number, First, Count, EndedAtTicks, 0, 0).Describing(Events.Span, IgnoresOrder), Events);

    private int LengthWith(ReadOnlySpan<byte> payload) => Length + EventBytes.SizeOf(ComparisonForm.Of(payload).Length);
}
