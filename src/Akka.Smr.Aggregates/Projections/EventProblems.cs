using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Describes why a projection does not get past an event, with the remedy. No message has content of events.</summary>
internal static class EventProblems
{
    /// <summary>Returns <see cref="AggregateEvent.Key"/>, or a key of the same form for the event of a replicated actor.</summary>
    public static string KeyOf(ProjectionIdentity projection, ProjectedEvent read) =>
        read.Event is AggregateEvent happened ? happened.Key : read.At.KeyIn(projection.Source);

    /// <summary>Returns the command of the tool for an operation, in quotes.</summary>
    public static string Command(ProjectionIdentity projection, string verb, string key = "") =>
        $"\"smr projection {verb} {projection.Name}{(key.Length > 0 ? " " : "")}{key}\"";

    public static EventFailedException OfEvent(
        ProjectionIdentity projection, IProjectionSource source, ProjectedEvent failed, Exception failure)
    {
        var (what, key) = (Describe(source, failed), KeyOf(projection, failed));
        var skip = Command(projection, "skip", key);
        var message = failure is NewerEventException
            ? $"{what} needs newer code. {failure.Message} Deploy the leader's code on a node that runs it. To do without a member, put "
                + $"[DroppedMember] on its type. To do without the event, run {skip}."
            : $"{what} fails with {failure.GetType().Name}. Deploy code that handles it, override Skips, or run {skip}.";
        return new EventFailedException(message, failure) { Key = key };
    }

    /// <summary>Describes an event that was not skipped, because too many were for an error of <see cref="SqlErrors.Identify"/>.</summary>
    public static EventFailedException OfSkipLimit(
        ProjectionIdentity projection, IProjectionSource source, ProjectedEvent failed, string error, Exception failure)
    {
        var key = KeyOf(projection, failed);
        var message = $"{SqlErrors.Refusal} ({error}). {Describe(source, failed)} waits, because the last {SkipStreaks.Limit} of its type "
            + "were skipped for that error, which is the limit. Correct the tables or the code, and then run "
            + $"{Command(projection, "retry-skipped")}. To skip the further ones too, run {Command(projection, "skip", key)}.";
        return new EventFailedException(message, failure) { Key = key };
    }

    public static EventFailedException OfTimeout(
        ProjectionIdentity projection, IProjectionSource source, List<ProjectedEvent> batch, BatchTimeoutException timeout)
    {
        var first = batch.Find(static one => one.Event is not null);
        var (what, key) = (Describe(source, first), batch.Count == 1 ? KeyOf(projection, first) : "");
        var message = batch.Count == 1
            ? $"{what} takes too long. {timeout.Message} The next attempt gets more time. To do without the event, run "
                + $"{Command(projection, "skip", key)}."
            : $"{what} begins a batch of {batch.Count} that takes too long. {timeout.Message} The next batches are smaller.";
        return new EventFailedException(message, timeout) { Key = key };
    }

    public static ProjectionStoppedException OfLostPosition(ProjectionIdentity projection, Exception lost)
    {
        var rebuild = Command(projection, "rebuild");
        var remedy = (projection.StartAt, lost) switch
        {
            (null, SmrEventsGoneException) =>
                "Its next events were deleted. To rebuild it from the others, raise its version and override AcceptsTrimmedFeed.",
            (null, _) => $"Its tables may have events that the source has lost. Raise its version, or run {rebuild}.",
            (StartAt.Now, _) => $"Its next events were deleted. To continue at the oldest retained event, run {rebuild}.",
            (_, SmrEventsGoneException) =>
                "Its next events were deleted. To continue at the oldest retained event, override AcceptsTrimmedFeed.",
            _ => $"The history has lost its position. To deliver all events again, run {rebuild}.",
        };
        return new ProjectionStoppedException($"{remedy} The cause: {lost.Message}", lost);
    }

    private static string Describe(IProjectionSource source, ProjectedEvent read)
    {
        var type = read.Content is SmrUnreadableEventException unreadable ? unreadable.EventType : read.Content!.GetType().Name;
        var place = read.At.Feed > 0 ? $"shard {read.At.Feed}{(read.At.Region is { } region ? $" of {region}" : "")}" : source.Key;
        return $"Event {read.At.Sequence} of {place}, of type {type},";
    }
}
