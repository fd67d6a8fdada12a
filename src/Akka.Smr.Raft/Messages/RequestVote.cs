using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Messages;

/// <summary>A candidate asks for a vote (§3.4).</summary>
/// <param name="Last">The last entry of the candidate's log.</param>
/// <param name="Force">True if the previous leader requested this election, so that leader stickiness does not apply (§4.2.3).</param>
internal sealed record RequestVote(EntryId Last, bool Force) : Message
{
    /// <inheritdoc />
    public override string ToString() => Force ? $"RequestVote(last {Last}, force)" : $"RequestVote(last {Last})";
}

/// <summary>The response to <see cref="RequestVote"/>.</summary>
/// <param name="Granted">True if the vote was granted and is durable.</param>
internal sealed record RequestVoteResponse(bool Granted) : Message
{
    /// <inheritdoc />
    public override string ToString() => Granted ? "VoteGranted" : "VoteRefused";
}
