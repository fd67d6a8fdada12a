using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>A request from a caller that is not an actor.</summary>
/// <param name="Message">The user's message, bare or wrapped in <see cref="SmrCommand"/> or <see cref="SmrQuery"/>.</param>
/// <param name="Intent">The kind of message that the caller expects it to be.</param>
/// <param name="Caller">Receives the result.</param>
internal sealed record ClientRequest(object Message, MessageKind Intent, RequestCompletion Caller) : ILocalMessage;

/// <summary>
/// A command that is safe to run twice, late or out of order. It is sent without a session, so it runs even if the group's session table is
/// full.
/// </summary>
internal sealed record IdempotentCommand(object Message);

/// <summary>
/// To the proxy of a group without a static member list: these cluster nodes may know the group. Used only while no leader is known and
/// this node hosts no member.
/// </summary>
internal sealed record NodesKnown(IReadOnlyList<string> Addresses) : ILocalMessage;

/// <summary>To a proxy: this node's replica has started or stopped.</summary>
/// <param name="Replica">The replica; null if there is none.</param>
/// <param name="Addresses">The known addresses of the group's members.</param>
internal sealed record ReplicaMoved(IActorRef? Replica, IReadOnlyList<string> Addresses) : ILocalMessage;
