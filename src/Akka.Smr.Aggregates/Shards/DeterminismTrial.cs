using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Hashes;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Refuses events whose handlers give another state in a second run, because every other replica would stop at them. It compares the
/// hashes that those replicas would.
/// </summary>
internal sealed class DeterminismTrial(TrialRuns runs, StateHasher hasher)
{
    private const string Subject = "The handler of ";

    private const string Failure =
        " gives another state each time that it runs, so the replicas would diverge. Event handlers must be deterministic, and so must the "
        + "constructors that they call. Put a new id, a time or a random number into the event.";

    private readonly TrialSchedule _schedule = new();

    /// <summary>Returns the message of a failed trial if a text contains one; otherwise null.</summary>
    public static string? FindFailureIn(string text) => text.IndexOf(Failure, StringComparison.Ordinal) is var end and > 0
        ? text[Math.Max(0, text.LastIndexOf(Subject, end, StringComparison.Ordinal))..end] + Failure
        : null;

    /// <inheritdoc cref="TrialSchedule.AreDue" />
    public bool AreDue(object[] events) => _schedule.AreDue(events);

    /// <summary>Throws <see cref="InvalidOperationException"/> if the events give different results on two copies of a state.</summary>
    public void Run(object? state, object? sameState, object[] events, AggregateTurn turn)
    {
        try
        {
            if (hasher.Of(runs.ResultOf(state, events, turn)).Full == hasher.Of(runs.ResultOf(sameState, events, turn)).Full)
                return;
        }
        catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
        {
            // The real run reports the exception.
            _schedule.OnInconclusive(events);
            return;
        }

        _schedule.OnFailed(events);
        var names = string.Join(" or ", events.Select(static one => one.GetType().Name).Distinct());
        throw new InvalidOperationException(Subject + names + Failure);
    }
}
