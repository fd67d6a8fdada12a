using System.Runtime.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Protocol.Records;

/// <summary>Describes how a package's events link to earlier ones of the same feed, so that a replica can follow the links.</summary>
/// <param name="Field">The protobuf field of a payload that has the difference between the two sequence numbers.</param>
/// <param name="MaxEvents">The number of events after which the walk ends.</param>
[ExtensionApi]
internal sealed record EventChain(int Field, int MaxEvents)
{
    /// <summary>
    /// Follows no link, and asks for the rest of one chunk in the usual order. A search reads so, because loading whole bundles would cause
    /// a full garbage collection every few pages.
    /// </summary>
    public static EventChain RestOfChunk { get; } = new(Field: 1, MaxEvents: 0);

    /// <summary>Returns the sequence number of the event to which one links; zero for none.</summary>
    public long Before(long sequence, ReadOnlyMemory<byte> payload)
    {
        try
        {
            for (var reader = new ProtoReader(payload[UserPayload.HeadOf(payload.Span).Length..]); reader.Next();)
            {
                if (reader.Field == Field)
                    return reader.Count() is > 0 and var distance && distance < sequence ? sequence - distance : 0;
            }
        }
        catch (SerializationException)
        {
            // The reader reports the error when it decodes the event.
        }

        return 0;
    }
}

/// <summary>An event that is not decoded, with its position and the time in its header.</summary>
[ExtensionApi]
internal readonly record struct RawEvent(long Sequence, long UtcTicks, ReadOnlyMemory<byte> Payload);

/// <summary>Consecutive events that are not decoded.</summary>
/// <param name="First">The sequence number of the first one, or of the next one if there is none.</param>
/// <param name="Events">The events, encoded by <see cref="EventBytes"/>.</param>
[ExtensionApi]
internal readonly record struct RawPage(long First, ReadOnlyMemory<byte> Events)
{
    /// <summary>True if the events that were asked for are no longer retained.</summary>
    public bool FollowsTrimmed { get; init; }

    /// <summary>True if the feed does not have the reader's position, as after a fork. The page then has no other content.</summary>
    public bool FollowsLost { get; init; }

    /// <summary>Takes the first event off a page. Returns false if it has none.</summary>
    public static bool TryTake(ref RawPage page, out RawEvent next)
    {
        var rest = page.Events;
        var isFound = EventBytes.TryRead(ref rest, out var utcTicks, out var payload);
        next = new RawEvent(page.First, utcTicks, payload);
        if (isFound)
            page = page with { First = page.First + 1, Events = rest };
        return isFound;
    }
}
