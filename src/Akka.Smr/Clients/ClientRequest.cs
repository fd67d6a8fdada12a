using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>A request of somebody who is no actor.</summary>
/// <param name="Message">The user's object, or one inside <see cref="SmrCommand"/> or <see cref="SmrQuery"/>.</param>
/// <param name="Intent">What the caller takes it for.</param>
/// <param name="Caller">Who waits.</param>
internal sealed record ClientRequest(object Message, MessageKind Intent, RequestCompletion Caller) : ILocalMessage;

/// <summary>
/// A command that does no harm when it is run twice, late, or out of turn. It goes without a session, so it is run also by a group that has no room for one.
/// </summary>
internal sealed record IdempotentCommand(object Message);

/// <summary>To a proxy of a group without a static list: these nodes of the cluster may know of it. Heeded while no leader is known, and no member is here.</summary>
internal sealed record NodesKnown(IReadOnlyList<string> Addresses) : ILocalMessage;

/// <summary>To a proxy: this node's replica has come, or is gone.</summary>
/// <param name="Replica">It; null for none.</param>
/// <param name="Addresses">Where the group's members are, as far as is known.</param>
internal sealed record ReplicaMoved(IActorRef? Replica, IReadOnlyList<string> Addresses) : ILocalMessage;

/// <summary>To a proxy: the group's members are here, says somebody who knows better than the list that the proxy was made with.</summary>
internal sealed record MembersKnown(IReadOnlyList<string> Addresses) : ILocalMessage;
