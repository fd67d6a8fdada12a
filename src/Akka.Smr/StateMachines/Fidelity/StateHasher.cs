using System.Runtime.CompilerServices;
using Akka.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>Computes the hashes that a leader logs for a state, and compares a replica's state with them. It is not thread-safe.</summary>
[ExtensionApi]
internal sealed class StateHasher(Type declared, Akka.Serialization.Serialization serialization, LossPolicy losses)
{
    private const int MinRememberedWork = 1024;

    // The last results for large states, which spare hashing the original of a copy.
    private readonly ConditionalWeakTable<object, object> _known = [];
    private readonly Dictionary<(bool IsJson, bool IsLossless), FullFingerprint> _full = [];

    /// <summary>
    /// Returns no hashes for a state that may be stored with a loss. Replicas that have read it back would differ from the others.
    /// </summary>
    public StateHashes Of(object? state)
    {
        if (state is not null && losses.ToleratesPublicLoss(serialization, state))
            return default;
        var (sample, summary) = (Fingerprint.Of(state, declared, out var isPartial), FingerprintSummary.Of(state));
        var withoutDefaults = summary == 0 ? 0 : FingerprintSummary.Of(state, omitsDefaults: true);
        return (isPartial || summary == 0 ? InFull(state) : default) with
        {
            Sample = sample,
            Summary = summary,
            SummaryWithoutDefaults = withoutDefaults == summary ? null : withoutDefaults,
        };
    }

    /// <summary>Returns true if a state differs from the one whose hashes were logged.</summary>
    /// <param name="logged">The leader's hashes.</param>
    /// <param name="state">This replica's state.</param>
    /// <param name="hasOtherTypes">True if the two states have different members, so that only their summaries were compared.</param>
    public bool Differs(in StateHashes logged, object? state, out bool hasOtherTypes)
    {
        var sample = Fingerprint.Of(state, declared);
        hasOtherTypes = sample.Shape != logged.Sample.Shape;
        if (hasOtherTypes ? SummaryDiffers(logged, state) : sample.Value != logged.Sample.Value)
            return true;
        if (logged.Full == default)
            return false;
        var own = InFull(state);
        if (own.Full.Shape == logged.Full.Shape)
            return own.Full.Value != logged.Full.Value;
        var differs = own.FullSummaryShape == logged.FullSummaryShape && own.FullSummaries.Plain != logged.FullSummaries.Plain
            && own.FullSummaries.WithoutDefaults != logged.FullSummaries.WithoutDefaults;
        hasOtherTypes |= differs;
        return differs;
    }

    /// <summary>Returns true if a copy of a state was changed.</summary>
    public bool IsChanged(object? copy, object? original) => !ReferenceEquals(copy, original)
        && (Fingerprint.Of(copy, declared, out var isPartial) != Fingerprint.Of(original, declared)
            || (isPartial && !HasHashes(original!, InFull(copy))));

    /// <summary>Returns true if two states have the same content, including the private one.</summary>
    public static bool AreEqual(object? one, object? other) => StateComparison.Find(one, other) is null;

    private static bool SummaryDiffers(in StateHashes logged, object? state) =>
        logged.Summary != 0 && FingerprintSummary.Of(state) is not 0 and var summary && summary != logged.Summary
        && FingerprintSummary.Of(state, omitsDefaults: true) != (logged.SummaryWithoutDefaults ?? logged.Summary);

    private bool HasHashes(object state, StateHashes full) =>
        (_known.TryGetValue(state, out var known) && (StateHashes)known == full) || InFull(state) == full;

    private StateHashes InFull(object? state)
    {
        var isJson = state is not null && serialization.FindSerializerFor(state) is NewtonSoftJsonSerializer;
        var isLossless = losses.IsChecked;
        if (!_full.TryGetValue((isJson, isLossless), out var full))
            _full.Add((isJson, isLossless), full = new FullFingerprint(isJson ? UserJson.Of(serialization).MemberModel : null, isLossless));
        var (shape, summaryShape, content) = full.Of(state, declared);
        var hashes = new StateHashes
        {
            Full = (Fingerprint.Fold(shape), Fingerprint.Fold(content.Exact)),
            FullSummaryShape = Fingerprint.Fold(summaryShape),
            FullSummaries = (Fingerprint.Fold(content.Summary), Fingerprint.Fold(content.WithoutDefaults)),
        };
        if (full.Work >= MinRememberedWork)
            _known.AddOrUpdate(state!, hashes);
        return hashes;
    }
}

/// <summary>The logged hashes of a state. The full ones are zero if the others cover the whole state.</summary>
/// <param name="Sample">The <see cref="Fingerprint"/>.</param>
/// <param name="Summary">The <see cref="FingerprintSummary"/>.</param>
/// <param name="SummaryWithoutDefaults">The summary without the members that have their declared defaults; null if it is the same.</param>
/// <param name="Full">The shape and the exact hash of the <see cref="FullFingerprint"/>.</param>
/// <param name="FullSummaryShape">Must be equal for the full summaries to be comparable.</param>
/// <param name="FullSummaries">The summaries of the whole state, one of which must match.</param>
[ExtensionApi]
internal readonly record struct StateHashes(
    (uint Shape, uint Value) Sample, uint Summary, uint? SummaryWithoutDefaults, (uint Shape, uint Value) Full, uint FullSummaryShape,
    (uint Plain, uint WithoutDefaults) FullSummaries);
