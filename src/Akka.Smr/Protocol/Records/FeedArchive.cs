namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The rules for a feed whose events are copied to an archive. No retention limit trims an event that the archive lacks. If such events
/// exceed the feed's size limit, the leader rejects commands instead.
/// </summary>
internal static class FeedArchive
{
    /// <summary>The subscription that holds the archive's position. The name is stored in logs and snapshots.</summary>
    public const string Subscription = "smr:history";

    /// <summary>
    /// Returns the last event that the archive has; <see cref="long.MaxValue"/> if there is no archive. The setting protects a feed before
    /// the archive subscribes, and the subscription protects it on a leader that lacks the setting.
    /// </summary>
    public static long PositionIn(FeedState state, FeedOptions options) =>
        state.Subscriptions.TryGetValue(Subscription, out var position) ? position : options.IsArchived ? 0 : long.MaxValue;

    /// <summary>The size of the full chunks that the archive lacks; of all, if there is no archive.</summary>
    public static long MissingBytes(FeedState state)
    {
        if (!state.Subscriptions.TryGetValue(Subscription, out var position))
            return state.ClosedBytes;
        var bytes = 0L;
        for (var i = state.Closed.Count - 1; i >= 0 && state.Closed[i].Last > position; i--)
            bytes += state.Closed[i].Length;
        return bytes;
    }

    /// <summary>Returns the reason to reject commands; null if the events that the archive lacks are within the size limit.</summary>
    public static string? Backlog(FeedState state, FeedOptions options)
    {
        if (options.MaxBytes == 0 || state.ClosedBytes <= options.MaxBytes)
            return null;
        var position = PositionIn(state, options);
        var bytes = state.Closed.Where(chunk => chunk.Last > position).Sum(static chunk => (long)chunk.Length);
        return bytes <= options.MaxBytes
            ? null
            : $"The history lags too far behind: {bytes} bytes of events are not archived, and feed.max-bytes is {options.MaxBytes}. "
                + "Commands are accepted again when the archive catches up. Check the history's journal, and the log of the leader of "
                + "group 0.";
    }
}
