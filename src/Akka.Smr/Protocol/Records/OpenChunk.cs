using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The newest events of a feed. Adding one gives another value, which writes behind what this one reads: so a value that was handed to another
/// actor stays as it is, and nothing is copied. That holds as long as only the newest value is added to, which the machine sees to.
/// </summary>
/// <param name="Number">That of the chunk which it will be.</param>
/// <param name="First">The sequence of its first event, or of the next one if it has none.</param>
/// <param name="Count">How many events it has.</param>
/// <param name="EndedAtTicks">The cluster time of its last event.</param>
/// <param name="Events">Them, as <see cref="EventBytes"/>.</param>
internal sealed record OpenChunk(long Number, long First, int Count, long EndedAtTicks, ReadOnlyMemory<byte> Events)
{
    /// <summary>The most bytes of a chunk. Where chunks end follows from it, so it is the same on every replica, for ever.</summary>
    public const int MostBytes = 64 * 1024;

    private const int LeastBuffer = 1024;

    private readonly byte[] _buffer = [];

    /// <summary>Whether an event of so many bytes still belongs to this chunk.</summary>
    public bool HasRoomFor(int payloadBytes) => Events.Length + EventBytes.SizeOf(payloadBytes) <= MostBytes;

    /// <summary>The same with one event more.</summary>
    public OpenChunk Add(ReadOnlySpan<byte> payload, long utcTicks, long nowTicks)
    {
        var length = Events.Length + EventBytes.SizeOf(payload.Length);
        var buffer = _buffer;
        if (buffer.Length < length)
        {
            // A feed that has filled one chunk will fill the next.
            buffer = new byte[Number > 1 ? MostBytes : Math.Min(MostBytes, Math.Max(Math.Max(LeastBuffer, 2 * buffer.Length), length))];
            Events.Span.CopyTo(buffer);
        }

        EventBytes.Write(buffer.AsSpan(Events.Length), payload, utcTicks);
        return new OpenChunk(Number, First, Count + 1, nowTicks, buffer.AsMemory(0, length), buffer);
    }

    /// <summary>It is full: what it was, for the store.</summary>
    public FilledChunk Close() => new(new FeedChunk(Number, First, Count, EndedAtTicks, Events.Length, SnapshotDigest.Of(Events.Span)), Events);

    private OpenChunk(long number, long first, int count, long endedAtTicks, ReadOnlyMemory<byte> events, byte[] buffer)
        : this(number, first, count, endedAtTicks, events) => _buffer = buffer;
}
