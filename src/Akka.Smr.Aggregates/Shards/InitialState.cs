using Akka.Smr.Protocol.Serialization;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// The serialized initial state. An aggregate's first decision includes it, so that a deployment can change the initial state without
/// changing existing aggregates. A replica that recognizes the bytes starts from its own object, which may have more than they hold.
/// </summary>
internal sealed class InitialState
{
    private readonly byte[] _complete;
    private readonly byte[] _compatible;
    private readonly byte[] _earlier;

    public InitialState(object? state, StateCodec codec, Akka.Serialization.Serialization serialization)
    {
        _complete = UserPayload.EncodeByName(serialization, state);
        using var comparers = ComparerScope.OmitIf(true);
        _compatible = _earlier = UserPayload.EncodeByName(serialization, state);
        try
        {
            // A member of version 1.1 must recognize a state that it cannot restore from the bytes.
            _earlier = UserPayload.EncodeByNameInSecondFormat(serialization, state);
            if (codec.FindLoss(state, _compatible) is not null)
                _compatible = _earlier;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // Version 1.1 cannot store this state, so it has logged no decision with it.
        }
    }

    public byte[] BytesFor(StateMachineApi shard) => shard.MayHaveEarlierReplicas ? _compatible : _complete;

    /// <summary>True if a decision of any version holds this state.</summary>
    public bool Matches(ReadOnlySpan<byte> logged) =>
        logged.SequenceEqual(_complete) || logged.SequenceEqual(_compatible) || logged.SequenceEqual(_earlier);
}
