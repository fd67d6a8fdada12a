using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Records;

/// <summary>An event as a reader receives it: deserialized, failed, or skipped (neither an event nor a failure).</summary>
/// <param name="Sequence">The position in the feed.</param>
/// <param name="UtcTicks">See <see cref="PublishedEvent.PublishedAt"/>.</param>
/// <param name="Event">The deserialized event.</param>
/// <param name="Failure">The reason why reading ends here.</param>
[ExtensionApi]
internal sealed record FeedEntry(long Sequence, long UtcTicks, object? Event, Exception? Failure)
{
    /// <summary>True if the entry is not an event, but marks the end of the sequence numbers that a restore skipped.</summary>
    public bool EndsGap { get; init; }

    public static FeedEntry Failed(Exception failure) => new(0, 0, null, failure);

    /// <summary>Deserializes each event of a page separately, so that an unreadable one does not affect the others.</summary>
    public static List<FeedEntry> Decode(string group, EventsPage page, Func<ReadOnlyMemory<byte>, object?> decode)
    {
        var entries = new List<FeedEntry>();
        var rest = page.Events;
        for (var sequence = page.First; EventBytes.TryRead(ref rest, out var utcTicks, out var payload); sequence++)
        {
            utcTicks = Math.Clamp(utcTicks, 0, DateTime.MaxValue.Ticks);
            try
            {
                var decoded = decode(payload) ?? throw new InvalidDataException("The event is null.");
                entries.Add(new FeedEntry(sequence, utcTicks, decoded, null));
            }
            catch (Exception cause) when (cause is not OutOfMemoryException)
            {
                var failure = new SmrUnreadableEventException(group, sequence, EventTypeName.Of(payload, cause), cause);
                entries.Add(new FeedEntry(sequence, utcTicks, null, failure));
            }
        }

        return entries;
    }

    public PublishedEvent ToEvent() => new(Sequence, new DateTimeOffset(UtcTicks, TimeSpan.Zero), Event!);
}
