using Akka.Smr.Extensibility;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>An event with the test's call that has persisted it.</summary>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Sequence">The event's number within the aggregate.</param>
/// <param name="Call">The number of the call; null for a timer, an effect or the application's own code.</param>
/// <param name="Attempt">The attempt of that call.</param>
/// <param name="IsLast">True if the aggregate has ended with the event.</param>
internal sealed record NumberedEvent(string Id, long Sequence, long? Call, long Attempt, bool IsLast);

/// <summary>
/// Compares the results of calls with all events of a region. Command handlers need not be deterministic, so no copy can predict a reply.
/// Instead, each call must have taken effect once, at its reported version, and in the order of real time.
/// </summary>
internal static class CallChecker
{
    /// <summary>Returns the first contradiction, or null.</summary>
    public static string? FindContradiction(IReadOnlyList<TestedCall> calls, IReadOnlyList<NumberedEvent> events)
    {
        var byCall = events.Where(static one => one.Call is not null).ToLookup(static one => one.Call!.Value);
        var byAggregate = events.ToLookup(static one => one.Id, StringComparer.Ordinal);
        if (calls.Select(call => CheckEffect(call, [.. byCall[call.Number]])).FirstOrDefault(IsFound) is { } wrong)
            return wrong;

        // An id that is used again has its sequence numbers twice.
        return calls.Where(static call => call.Reply is { Result.IsDone: true }).GroupBy(static call => call.Id, StringComparer.Ordinal)
            .Where(same => !byAggregate[same.Key].Any(static one => one.IsLast))
            .Select(same => CheckSequence(same.Key, [.. byAggregate[same.Key]])
                ?? CheckVersions([.. same], byAggregate[same.Key].Count(), byCall))
            .FirstOrDefault(IsFound);
    }

    private static bool IsFound(string? contradiction) => contradiction is not null;

    private static string? CheckEffect(TestedCall call, List<NumberedEvent> own)
    {
        if (own.Count == 0 || call.Reply is not { } reply)
            return null;
        if (reply.Result.Outcome == SmrOutcome.Failed)
            return $"{Describe(call)} has failed, but has persisted {Describe(own)}.";
        var (first, last) = (own.Min(static one => one.Sequence), own.Max(static one => one.Sequence));
        if (own.DistinctBy(static one => one.Attempt).Count() > 1 || last - first + 1 != own.Count)
            return $"{Describe(call)} has taken effect more than once, as {Describe(own)}.";
        return reply.Result.IsDone && !own.Exists(static one => one.IsLast) && last != reply.Sequence
            ? $"{Describe(call)} has reported the version {reply.Sequence}, but has persisted {Describe(own)}."
            : null;
    }

    private static string? CheckSequence(string id, List<NumberedEvent> events) =>
        events.Select(static one => one.Sequence).Order().Select(static (sequence, index) => sequence == index + 1).All(static fits => fits)
            ? null
            : $"The events of \"{id}\" are not numbered from 1 without gaps and duplicates: it has {Describe(events)}.";

    /// <summary>Checks the calls to one aggregate that are done, which are in the order of their invocation.</summary>
    private static string? CheckVersions(List<TestedCall> calls, int stored, ILookup<long, NumberedEvent> byCall)
    {
        var returns = new Queue<TestedCall>(calls.OrderBy(static call => call.ReturnedAt));
        TestedCall? newest = null;
        foreach (var call in calls)
        {
            if (call.Reply!.Sequence > stored)
                return $"{Describe(call)} has reported the version {call.Reply.Sequence}, but the aggregate has only {stored} events.";
            while (returns.TryPeek(out var earlier) && earlier.ReturnedAt < call.InvokedAt)
            {
                returns.Dequeue();
                if (newest is null || earlier.Reply!.Sequence > newest.Reply!.Sequence)
                    newest = earlier;
            }

            var seen = call.Reply.Sequence - byCall[call.Number].Count();
            if (seen < newest?.Reply!.Sequence)
            {
                return $"{Describe(call)} has run on the version {seen}, although {Describe(newest!)} had reported the version "
                    + $"{newest!.Reply!.Sequence} before it was sent.";
            }
        }

        return null;
    }

    private static string Describe(TestedCall call) => $"Call {call.Number} ({call.Message} for \"{call.Id}\")";

    private static string Describe(List<NumberedEvent> events) =>
        $"the events [{string.Join(", ", events.Select(static one => one.Sequence).Order())}]";
}
