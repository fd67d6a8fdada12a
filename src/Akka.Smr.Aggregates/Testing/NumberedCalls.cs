using System.Globalization;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Calls;
using Akka.Smr.Extensibility;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>Sends a test's calls with their numbers in the metadata, and finds those numbers in events.</summary>
internal static class NumberedCalls
{
    private const string CallKey = "test-call";
    private const string AttemptKey = "test-attempt";

    public static async Task<TestedReply> Send(Smr smr, string region, TestedCall call, int attempt)
    {
        // Metadata is no part of a key's fingerprint, so each attempt can have its own.
        var options = new AggregateCallOptions
        {
            Key = $"{CallKey}-{Text(call.Number)}",
            Metadata = { [CallKey] = Text(call.Number), [AttemptKey] = Text(attempt) },
        };
        var aggregates = smr.Aggregates(region);
        var result = await aggregates.Execute(call.Id, call.Message, options).ConfigureAwait(false);

        // Only the node's own code knows whether the message is a query.
        if (result is { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.NotHandled })
            result = await aggregates.Query<object?>(call.Id, call.Message, ReadConsistency.Linearizable).ConfigureAwait(false);
        return new TestedReply(result.WithoutVersion(), result.Version.Sequence);
    }

    public static NumberedEvent Identify(AggregateEvent happened)
    {
        // The timers, results and steps that a call causes have its metadata too.
        var call = happened.Metadata.ContainsKey(CallMetadata.Causation) ? null : NumberIn(CallKey);
        return new NumberedEvent(happened.AggregateId, happened.Sequence, call, NumberIn(AttemptKey) ?? 0, happened.IsLast);

        long? NumberIn(string key) =>
            long.TryParse(happened.Metadata.GetValueOrDefault(key), CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
