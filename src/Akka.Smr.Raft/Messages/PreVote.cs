using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Messages;

/// <summary>
/// Asks whether the recipient would grant its vote, before the sender increments its term (§9.6). The envelope carries the requested term.
/// </summary>
/// <param name="Last">The last entry of the sender's log.</param>
internal sealed record PreVote(EntryId Last) : Message
{
    /// <inheritdoc />
    public override string ToString() => $"PreVote(last {Last})";
}

/// <summary>
/// The response to <see cref="PreVote"/>. If granted, its envelope echoes the requested term. If refused, it carries the responder's
/// current term.
/// </summary>
/// <param name="Granted">True if a vote would be granted.</param>
internal sealed record PreVoteResponse(bool Granted) : Message
{
    /// <inheritdoc />
    public override string ToString() => Granted ? "PreVoteGranted" : "PreVoteRefused";
}
