using Akka.Event;

namespace Akka.Smr.Protocol.Messages;

/// <summary>From the leader to a follower: answer these requests when their entries are applied. The sender is their proxy.</summary>
/// <param name="Code">The fingerprint of the leader's state machine. Other code might compute other replies.</param>
/// <param name="Replies">The requests, in the order of the log.</param>
internal sealed record ReplyDelegation(ulong Code, IReadOnlyList<DelegatedReply> Replies) : ISmrMessage, IDeadLetterSuppression;

/// <summary>A request, and the entry that it has become.</summary>
/// <param name="Request">The proxy's id of the request.</param>
/// <param name="Index">The entry's index.</param>
/// <param name="Hash">The entry's hash. Another leader may put another entry at the index.</param>
internal readonly record struct DelegatedReply(long Request, long Index, ulong Hash);
