using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Messages;

/// <summary>
/// Wraps a message body with its addressing, so that many groups can share one connection. A message from another group or epoch, or
/// addressed to another storage id, is dropped without being processed.
/// </summary>
/// <param name="Group">The sender's group and epoch.</param>
/// <param name="From">The sender and its storage id.</param>
/// <param name="To">The recipient and its expected storage id.</param>
/// <param name="Term">The sender's term. In a pre-vote request and in a granted pre-vote response, the requested term.</param>
/// <param name="Body">The message itself.</param>
internal sealed record Envelope(GroupId Group, Identity From, Identity To, Term Term, Message Body)
{
    /// <summary>
    /// The first entry of the sender's term, if the sender is its leader; otherwise the default. The recipient compares it with its log.
    /// </summary>
    public EntryFingerprint TermStart { get; init; }

    /// <summary>True if <see cref="TermStart"/> is committed, so that it is valid in later terms too.</summary>
    public bool IsTermStartCommitted { get; init; }

    /// <summary>
    /// The feature level of the sender's release, whichever level it holds. The host sets it on heartbeats, their responses and the
    /// responses to appends. Otherwise it is zero. The core does not read it.
    /// </summary>
    public int SenderLevel { get; init; }

    /// <summary>
    /// On a request that confirms reads: the fingerprint of the slots' claims that the sender checks for the recipient; zero for none. The
    /// host sets it, and the core does not read it.
    /// </summary>
    public ulong NamedClaims { get; init; }

    /// <inheritdoc />
    public override string ToString() => $"{From.Member}->{To.Member} t{Term} {Body}";
}
