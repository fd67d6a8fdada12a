using System.Runtime.CompilerServices;
using Akka.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Outlines;
using Akka.Smr.Values.Serializers;

namespace Akka.Smr.Values.Hashes;

/// <summary>Computes the hashes that a leader logs for a state, and compares a replica's state with them. It is not thread-safe.</summary>
[ExtensionApi]
internal sealed class StateHasher(Type declared, Akka.Serialization.Serialization serialization, LossPolicy losses)
{
    private const int MinRememberedWork = 1024;

    // The last results for large states, which spare hashing the original of a copy.
    private readonly ConditionalWeakTable<object, StrongBox<(uint, uint)>> _known = [];
    private readonly Dictionary<(bool IsJson, bool IsLossless), FullFingerprint> _hashers = [];
    private (Type? State, bool IsLossless, FullFingerprint? Hasher) _last;

    /// <summary>A rough size of the last state that was hashed, without the immutable parts that an earlier state has had.</summary>
    public long LastHashedBytes => (_last.Hasher?.Work ?? 0) * FullFingerprint.UnitsPerValue;

    /// <summary>
    /// Returns no hashes for a state that may be stored with a loss. Replicas that have read it back would differ from the others.
    /// </summary>
    public StateHashes Of(object? state)
    {
        if (Omits(state))
            return default;
        var full = InFull(state, out var hasher);
        var (outline, doubts) = hasher.Outline();
        var hashes = new StateHashes { Full = full, Outline = outline, Doubts = hasher.HasPartialOutline ? null : doubts };
        return !hasher.IsJson || hasher.HasPartialOutline ? WithSample(hashes, state) : hashes;
    }

    /// <summary>Adds the hashes for a state whose outline does not cover it. Every decision of version 1.1.0 has them.</summary>
    public StateHashes WithSample(in StateHashes hashes, object? state) =>
        hashes with { Sample = Fingerprint.Of(state, declared), Summary = FingerprintSummary.Of(state) };

    /// <summary>Returns true if <see cref="Of"/> gives no hashes for a state.</summary>
    public bool Omits(object? state) => state is not null && losses.ToleratesPublicLoss(serialization, state);

    /// <summary>Compares a state with the one whose hashes were logged.</summary>
    /// <param name="logged">The leader's hashes.</param>
    /// <param name="state">This replica's state.</param>
    /// <param name="hasOtherTypes">True if the two states have different types, so that some members may not have been compared.</param>
    public StateMatch Compare(in StateHashes logged, object? state, out bool hasOtherTypes)
    {
        if (logged.Full == default)
            return CompareSample(logged, state, out hasOtherTypes);
        var own = InFull(state, out var hasher);
        hasOtherTypes = own.Shape != logged.Full.Shape;
        if (!hasOtherTypes)
            return own.Value == logged.Full.Value ? StateMatch.Equal : StateMatch.Different;
        var match = logged.Outline.IsEmpty ? StateMatch.Incomplete : hasher.Compare(logged.Outline.Span, state);
        if (match == StateMatch.Different || (hasher.IsJson && !hasher.HasPartialOutline && !logged.Outline.IsEmpty))
            return match;

        // A custom serializer may rename any member. The summary finds a difference in such a member, because it ignores names.
        return CompareSample(logged, state, out _) == StateMatch.Different ? StateMatch.Different : StateMatch.Incomplete;
    }

    /// <summary>Returns true if a copy of a state was changed.</summary>
    public bool IsChanged(object? copy, object? original) => !ReferenceEquals(copy, original) && InFull(copy, out var hasher) is var hash
        && !(hasher.Work >= MinRememberedWork && original is not null && _known.TryGetValue(original, out var known) && known.Value == hash)
        && InFull(original, out _) != hash;

    /// <summary>Returns true if two states have the same content, including the private one.</summary>
    public static bool AreEqual(object? one, object? other) => StateComparison.Find(one, other) is null;

    private StateMatch CompareSample(in StateHashes logged, object? state, out bool hasOtherTypes)
    {
        var sample = logged.Sample == default ? default : Fingerprint.Of(state, declared);
        hasOtherTypes = sample.Shape != logged.Sample.Shape;
        if (!hasOtherTypes)
            return sample.Value == logged.Sample.Value ? StateMatch.Equal : StateMatch.Different;
        var differs = logged.Summary != 0 && FingerprintSummary.Of(state) is not 0 and var summary && summary != logged.Summary
            && FingerprintSummary.Of(state, omitsDefaults: true) != logged.Summary;
        return differs ? StateMatch.Different : StateMatch.Incomplete;
    }

    private (uint Shape, uint Value) InFull(object? state, out FullFingerprint hasher)
    {
        hasher = HasherFor(state);
        var (shape, content) = hasher.Of(state, declared);
        var hash = (Fingerprint.Fold(shape), Fingerprint.Fold(content.Exact));
        if (hasher.Work >= MinRememberedWork)
            _known.AddOrUpdate(state!, new(hash));
        return hash;
    }

    private FullFingerprint HasherFor(object? state)
    {
        var isLossless = losses.IsChecked;
        if (_last.Hasher is { } last && _last.State == state?.GetType() && _last.IsLossless == isLossless)
            return last;
        var isJson = state is not null && PayloadSerializers.For(serialization, state) is NewtonSoftJsonSerializer;
        if (!_hashers.TryGetValue((isJson, isLossless), out var hasher))
            _hashers.Add((isJson, isLossless), hasher = new(isJson ? UserJson.Of(serialization).MemberModel : null, isLossless));
        _last = (state?.GetType(), isLossless, hasher);
        return hasher;
    }
}

/// <summary>The logged hashes of a state.</summary>
/// <param name="Sample">The <see cref="Fingerprint"/>; zero if no replica needs it.</param>
/// <param name="Summary">The <see cref="FingerprintSummary"/>, which goes with the sample.</param>
/// <param name="Full">The shape and the exact hash of the <see cref="FullFingerprint"/>; zero in a decision of version 1.1.0.</param>
/// <param name="Outline">The <see cref="StateOutline"/>, which goes with the full fingerprint.</param>
[ExtensionApi]
internal readonly record struct StateHashes(
    (uint Shape, uint Value) Sample, uint Summary, (uint Shape, uint Value) Full, ReadOnlyMemory<byte> Outline)
{
    /// <summary>The outline's doubts; empty if it is partial, and in a decision of a version before 1.3.0.</summary>
    public ReadOnlyMemory<byte> Doubts { get; init; }

    /// <summary>True if a column is <see cref="ColumnMarks.Doubtful"/>.</summary>
    public bool HasDoubts => Doubts.Span.ContainsAnyExcept((byte)0);
}
