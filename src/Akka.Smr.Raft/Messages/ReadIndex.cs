using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Messages;

/// <summary>A follower asks its leader for a read index (§6.4).</summary>
/// <param name="Incarnation">The follower's incarnation, so that no context is ever used twice.</param>
/// <param name="Context">The number of the request within the incarnation.</param>
/// <param name="Lease">True if the leader may answer from its lease.</param>
internal sealed record ReadIndexRequest(long Incarnation, long Context, bool Lease) : Message
{
    /// <inheritdoc />
    public override string ToString() => $"ReadIndex({Incarnation}:{Context})";
}

/// <summary>The response to <see cref="ReadIndexRequest"/>.</summary>
/// <param name="Incarnation">Copied from the request.</param>
/// <param name="Context">Copied from the request.</param>
/// <param name="Confirmed">True if the leader could confirm the read index.</param>
/// <param name="Index">The index that must be applied before the read is served.</param>
internal sealed record ReadIndexResponse(long Incarnation, long Context, bool Confirmed, LogIndex Index) : Message
{
    /// <inheritdoc />
    public override string ToString() =>
        Confirmed ? $"ReadIndexOk({Incarnation}:{Context} {Index})" : $"ReadIndexFailed({Incarnation}:{Context})";
}
