using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Replicas.Feeds;

/// <summary>The retention policy of a feed. The leader evaluates it, and the resulting trim is replicated through the log.</summary>
internal static class FeedRetention
{
    /// <summary>Returns the last event that may be trimmed, or zero, and the time after which more events may expire by age.</summary>
    public static (long UpTo, TimeSpan NextLook) Evaluate(FeedState state, FeedOptions options, long nowTicks)
    {
        var upTo = 0L;
        var bytes = state.ClosedBytes + state.Open.Events.Length;
        var maxBytes = options.MaxBytes > 0 ? options.MaxBytes : long.MaxValue;
        var slowest = state.Subscriptions.IsEmpty ? long.MaxValue : state.Subscriptions.Values.Min();
        var archived = FeedArchive.PositionIn(state, options);
        foreach (var chunk in state.Closed.TakeWhile(chunk => chunk.Last <= archived))
        {
            var isOld = options.MaxAge > TimeSpan.Zero && nowTicks - chunk.EndedAtTicks >= options.MaxAge.Ticks;
            var isDue = isOld || (options.MaxEvents > 0 && state.CountAfter(chunk.Last) >= options.MaxEvents)
                || (options.TrimPassed && slowest < long.MaxValue);
            var isOverLimit = bytes > maxBytes;
            var isTrimmed = chunk.Last <= slowest ? isDue || isOverLimit : isOverLimit && options.ExplicitMaxBytes is not null;
            if (!isTrimmed)
            {
                // A chunk that a subscription holds back is checked again when that subscription advances.
                return (upTo, isOld || options.MaxAge == TimeSpan.Zero
                    ? TimeSpan.MaxValue
                    : new TimeSpan(chunk.EndedAtTicks + options.MaxAge.Ticks - nowTicks));
            }

            upTo = chunk.Last;
            bytes -= chunk.Length;
        }

        return (upTo, TimeSpan.MaxValue);
    }

    /// <summary>Returns the warning about a subscription that keeps the feed above its default size limit; null if there is none.</summary>
    public static string? Warning(FeedState state, FeedOptions options)
    {
        var hasDefaultLimit = options is { ExplicitMaxBytes: null, MaxBytes: > 0 };
        if (!hasDefaultLimit || state.ClosedBytes <= options.MaxBytes || state.Subscriptions.IsEmpty)
            return null;
        var (name, position) = state.Subscriptions.MinBy(static subscription => subscription.Value);
        var passed = state.Closed.TakeWhile(chunk => chunk.Last <= position).Sum(static chunk => (long)chunk.Length);
        return state.ClosedBytes - passed <= options.MaxBytes
            ? null
            : $"The subscription \"{name}\" has more than {options.MaxBytes >> 20} MiB of unread events, which every member keeps. Start "
                + "its reader, or remove it with SmrClient.Unsubscribe. To delete unread events instead, set the group's feed.max-bytes.";
    }
}
