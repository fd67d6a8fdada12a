using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Replicas.Feeds;

/// <summary>What of a feed need not be kept. It is for the leader to judge; what goes is decided by the log.</summary>
internal static class FeedRetention
{
    /// <summary>Gives the last event that may go, or zero, and after which time more may be due by age.</summary>
    public static (long UpTo, TimeSpan NextLook) Judge(FeedState state, FeedOptions options, long nowTicks)
    {
        var upTo = 0L;
        var bytes = state.ClosedBytes + state.Open.Events.Length;
        var maxBytes = options.MaxBytes > 0 ? options.MaxBytes : long.MaxValue;
        var slowest = state.Subscriptions.IsEmpty ? long.MaxValue : state.Subscriptions.Values.Min();
        foreach (var chunk in state.Closed)
        {
            var isOld = options.MaxAge > TimeSpan.Zero && nowTicks - chunk.EndedAtTicks >= options.MaxAge.Ticks;
            var isDue = isOld || (options.MaxEvents > 0 && state.Last - chunk.Last >= options.MaxEvents) || (options.TrimPassed && slowest < long.MaxValue);
            if (bytes <= maxBytes && !(isDue && chunk.Last <= slowest))
            {
                // One that is held up by a subscription is looked at when that goes on.
                return (upTo, isOld || options.MaxAge == TimeSpan.Zero ? TimeSpan.MaxValue : new TimeSpan(chunk.EndedAtTicks + options.MaxAge.Ticks - nowTicks));
            }

            upTo = chunk.Last;
            bytes -= chunk.Length;
        }

        return (upTo, TimeSpan.MaxValue);
    }
}
