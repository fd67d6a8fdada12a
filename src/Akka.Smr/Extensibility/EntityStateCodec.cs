using Akka.Smr.Fidelity;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Extensibility;

/// <summary>Serializes the states of a state machine's entities. It chooses the payload format and applies <c>lossy-state</c>.</summary>
/// <param name="serialization">The actor system's serialization.</param>
/// <param name="type">The type of the states.</param>
/// <param name="machine">The state machine whose policy on losses applies; null to refuse every loss.</param>
[ExtensionApi]
internal sealed class EntityStateCodec(Akka.Serialization.Serialization serialization, Type type, StateMachineApi? machine = null)
{
    private readonly StateCodec _states = new(serialization, type) { ReadersHave = feature => machine?.Has(feature) ?? true };
    private readonly LossPolicy _losses = machine?.Losses ?? new LossPolicy();

    /// <summary>
    /// Serializes a state. The bytes replace the objects, so they are deserialized once as a check. Throws
    /// <see cref="UnreadablePartException"/> if that fails, and <see cref="LossyStateException"/> if they lack content that must not be
    /// lost. Exceptions from the state's serializer propagate.
    /// </summary>
    /// <param name="state">The state.</param>
    /// <param name="omitsMembers">True to write what version 1.1 does, unless that loses more.</param>
    /// <param name="omitsComparers">True while a replica of an earlier version may read the bytes.</param>
    public byte[] Encode(object? state, bool omitsMembers, bool omitsComparers)
    {
        using var level = PayloadSession.Enter(RulesFor.AtLevel(machine?.FeatureLevel ?? FeatureLevels.Newest));
        var (bytes, loss) = EncodeInFourthFormat(state, omitsComparers);
        if (omitsMembers && ComparerMarks.MayBeIn(bytes) && TryEncodeWithoutComparers(state) is { } earlier)
            (bytes, loss) = earlier;
        _losses.Enforce(loss);
        return omitsMembers && UserPayload.FitsSecondFormat(bytes) ? TryEncodeInSecondFormat(state, loss) ?? bytes : bytes;
    }

    /// <summary>Serializes an initial state for a group at the level of a feature.</summary>
    public byte[] EncodeWith(Feature feature, object? state)
    {
        using var level = PayloadSession.Enter(RulesFor.AtLevel(feature.Level));
        return UserPayload.Encode(serialization, state, RulesFor.Message());
    }

    /// <summary>
    /// Serializes an initial state as version 1.2.0 does, for a group that may have earlier replicas, and as version 1.1 does. A state that
    /// only <see cref="Feature.CommonTypes"/> makes readable has that form three times.
    /// </summary>
    public (byte[] Complete, byte[] Compatible, byte[] Earlier) EncodeForAllVersions(object? state)
    {
        using var level = PayloadSession.Enter(RulesFor.AtLevel(FeatureLevels.Oldest));
        var newest = EncodeWith(Feature.CommonTypes, state);
        if (UserPayload.NeedsCommonTypes(newest) && !IsReadable(state))
            return (newest, newest, newest);
        var complete = UserPayload.Encode(serialization, state, RulesFor.Message());
        var compatible = UserPayload.Encode(serialization, state, RulesFor.Message(omitsComparers: true));
        var earlier = compatible;
        try
        {
            // A member of version 1.1 must recognize a state that it cannot restore from the bytes.
            earlier = UserPayload.Encode(serialization, state, RulesFor.EarlierEntity());
            if (_states.FindLoss(state, compatible) is not null)
                compatible = earlier;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // Version 1.1 cannot store this state, so it has logged no decision with it.
        }

        return (complete, compatible, earlier);
    }

    /// <summary>Deserializes a state. Throws <see cref="UnreadableStateException"/> if this node cannot, although others may.</summary>
    public object? Decode(ReadOnlyMemory<byte> state)
    {
        // A state outlives the entry that reads it, so it must not depend on the level of that entry.
        using var level = PayloadSession.Enter(RulesFor.AtLevel(FeatureLevels.Newest));
        try
        {
            return _states.Decode(state);
        }
        catch (UnreadablePartException unreadable)
        {
            throw new UnreadableStateException(unreadable);
        }
    }

    /// <summary>Returns true if a replica with one state would reject the hashes of the other.</summary>
    public bool WouldDiverge(object? one, object? other)
    {
        if (StateHasher.AreEqual(one, other))
            return false;
        var hasher = new StateHasher(type, serialization, _losses);
        return hasher.Of(one).Full != hasher.Of(other).Full;
    }

    /// <summary>Describes what the initial state of a class loses in serialization; null if nothing.</summary>
    /// <exception cref="InvalidOperationException">The state cannot be deserialized.</exception>
    public string? FindInitialLoss(object? state, Type entity)
    {
        try
        {
            return _states.FindLoss(state, UserPayload.Encode(serialization, state, RulesFor.Message()))?.Message;
        }
        catch (UnreadablePartException unreadable)
        {
            throw new InvalidOperationException(
                $"The state of {entity.Name} can't be used: {unreadable.Message} {UnreadablePartException.RemedyForLiveState}", unreadable);
        }
    }

    private bool IsReadable(object? state)
    {
        try
        {
            _states.Decode(UserPayload.Encode(serialization, state, RulesFor.Message()));
            return true;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            return false;
        }
    }

    private (byte[] Bytes, StateLoss? Loss) EncodeInFourthFormat(object? state, bool omitsComparers)
    {
        var bytes = UserPayload.MarkAsState(serialization, UserPayload.Encode(serialization, state, RulesFor.Message(omitsComparers)));
        return (bytes, _states.FindLoss(state, bytes));
    }

    /// <summary>Returns the state as another replica may have stored it before the upgrade; null if none can have.</summary>
    private (byte[] Bytes, StateLoss? Loss)? TryEncodeWithoutComparers(object? state)
    {
        try
        {
            var earlier = EncodeInFourthFormat(state, omitsComparers: true);
            return earlier.Loss is { } loss && _losses.Refuses(loss) ? null : earlier;
        }
        catch (UnreadablePartException)
        {
            return null;
        }
    }

    /// <summary>Returns the bytes that version 1.1 stores; null if they would lose more than the fourth format does.</summary>
    private byte[]? TryEncodeInSecondFormat(object? state, StateLoss? tolerated)
    {
        try
        {
            var bytes = UserPayload.MarkAsState(serialization, UserPayload.Encode(serialization, state, RulesFor.EarlierEntity()));
            return _states.FindLoss(state, bytes)?.Member == tolerated?.Member ? bytes : null;
        }
        catch (UnreadablePartException)
        {
            return null;
        }
    }
}
