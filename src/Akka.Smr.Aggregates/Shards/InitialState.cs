using Akka.Smr.Extensibility;
using Newtonsoft.Json;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// The serialized initial state. An aggregate's first decision includes it, so that a deployment can change the initial state without
/// changing existing aggregates. A replica that recognizes the bytes starts from its own object, which may have more than they hold.
/// </summary>
internal sealed class InitialState
{
    private readonly byte[] _common;
    private readonly byte[] _complete;
    private readonly byte[] _compatible;
    private readonly byte[] _earlier;

    public InitialState(object? state, EntityStateCodec codec)
    {
        Bytes = codec.EncodeWith(Feature.DomainValues, state);
        try
        {
            _common = codec.EncodeWith(Feature.CommonTypes, state);
            (_complete, _compatible, _earlier) = codec.EncodeForAllVersions(state);
        }
        catch (JsonSerializationException)
        {
            // No earlier version can write this state, so none has logged it. A member that cannot read it objects to the decision.
            _common = _complete = _compatible = _earlier = Bytes;
        }
    }

    /// <summary>The form that a leader logs.</summary>
    public byte[] Bytes { get; }

    /// <summary>True if a decision of any version holds this state.</summary>
    public bool Matches(ReadOnlySpan<byte> logged) => logged.SequenceEqual(Bytes) || logged.SequenceEqual(_common)
        || logged.SequenceEqual(_complete) || logged.SequenceEqual(_compatible) || logged.SequenceEqual(_earlier);
}
