using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Keys;

namespace Akka.Smr.Clients;

/// <summary>
/// Requests to a group's proxy that complete a <see cref="RequestCompletion"/> instead of replying to a sender, and support for actors that
/// forward users' requests to proxies. Each caller is completed exactly once.
/// </summary>
[ExtensionApi]
internal static class ProxyApi
{
    /// <summary>Submits a command or query.</summary>
    /// <param name="proxy">The group's ref.</param>
    /// <param name="message">The message, bare or in a wrapper such as <see cref="SmrCommand"/> or <see cref="SmrQuery"/>.</param>
    /// <param name="intent">The expected kind of message, or <see cref="MessageKind.None"/> for either.</param>
    /// <param name="caller">Receives the result.</param>
    /// <param name="span">The parent of the request's span, if it is not the current activity.</param>
    public static void Submit(
        this IActorRef proxy, object message, MessageKind intent, RequestCompletion caller, ActivityContext span = default)
    {
        var request = new ClientRequest(message, intent, caller);
        proxy.Tell(span == default ? request : new TracedMessage(request, span), ActorRefs.NoSender);
    }

    /// <summary>Wraps an idempotent command so that it needs no session, and runs even if the session table is full.</summary>
    public static object Idempotent(object command) => new IdempotentCommand(command);

    /// <summary>Returns the command that <see cref="Idempotent"/> has wrapped; any other message as it is.</summary>
    public static object Unwrap(object message) => message is IdempotentCommand command ? command.Message : message;

    /// <inheritdoc cref="KeyFingerprint.Of" />
    public static RequestFingerprint FingerprintOf(Akka.Serialization.Serialization serialization, object request) =>
        KeyFingerprint.Of(serialization, request);

    /// <summary>The long poll of <see cref="SmrClient.WaitForIndexAfter"/>, for an actor. Only the result's outcome matters.</summary>
    public static void WaitForIndexAfter(this IActorRef proxy, long index, RequestCompletion caller) =>
        proxy.Tell(new IndexRequest(index, caller), ActorRefs.NoSender);

    /// <summary>Asks the replica at an address for its <see cref="GroupStatus"/>, which is the result's value.</summary>
    public static void RequestStatus(this IActorRef proxy, string address, RequestCompletion caller) =>
        Administer(proxy, GetStatus.Instance, address, new StatusCompletion(caller));

    /// <inheritdoc cref="MemberQueryRequest" />
    public static void QueryMembers(this IActorRef proxy, object query, IReadOnlyList<string> addresses, RequestCompletion caller) =>
        proxy.Tell(new MemberQueryRequest(query, addresses, caller), ActorRefs.NoSender);

    /// <summary>Adds a voter. If the leader's address is null, the proxy finds the leader.</summary>
    public static void AddMember(this IActorRef proxy, string node, string address, string? leader, RequestCompletion caller) =>
        Administer(proxy, new ChangeMembership(MembershipStep.Add, node, address), leader, caller);

    /// <summary>Removes a member. If the leader's address is null, the proxy finds the leader.</summary>
    public static void RemoveMember(this IActorRef proxy, string node, string? leader, RequestCompletion caller) =>
        Administer(proxy, new ChangeMembership(MembershipStep.Remove, node, ""), leader, caller);

    /// <summary>Transfers leadership to a member, or to any if its name is empty. It does not count as an operator's transfer.</summary>
    public static void MoveLeadership(this IActorRef proxy, string node, string? leader, RequestCompletion caller) =>
        Administer(proxy, new TransferLeadership(node) { IsAutomatic = true }, leader, caller);

    /// <summary>Returns false for a message that must be neither forwarded nor rejected. Rejecting a failure could loop.</summary>
    public static bool IsUserMessage(object message) => message is not (ISmrMessage or Status);

    /// <summary>Gives the proxy member addresses that are newer than its settings.</summary>
    public static void UpdateMembers(this IActorRef proxy, IReadOnlyList<string> addresses) =>
        proxy.Tell(new MembersKnown(addresses), ActorRefs.NoSender);

    /// <summary>Makes the proxy skip these addresses in its search for the leader, until the next call.</summary>
    public static void Exclude(this IActorRef proxy, IReadOnlyList<string> addresses) =>
        proxy.Tell(new AddressesExcluded(addresses), ActorRefs.NoSender);

    /// <summary>Returns a caller that replies to an actor or an <c>Ask</c>; null if the message had no sender.</summary>
    public static RequestCompletion? CallerFor(IActorRef sender, IActorContext context) =>
        sender.IsNobody() || sender.Equals(context.System.DeadLetters)
            ? null
            : new ActorRequestCompletion(sender, context.Self, (ExtendedActorSystem)context.System);

    /// <summary>Returns the client's proxy, and a caller with the task that it completes. The token only ends the wait.</summary>
    public static (IActorRef Proxy, RequestCompletion Caller, Task<SmrResult<T>> Result) NewCall<T>(
        this SmrClient client, CancellationToken cancellationToken)
    {
        var caller = client.Calls.NewCaller<T>(cancellationToken);
        return (client.Proxy, caller, caller.Result);
    }

    /// <summary>Gives an actor the mailbox that records the sender's span. The actor must call <see cref="TryUnwrapSpan"/>.</summary>
    public static Props WithSenderSpans(this Props props) => props.WithMailbox(TracedMailbox.Id);

    /// <summary>Separates a message from its sender's span. Returns false, and leaves the message as it is, if it has none.</summary>
    public static bool TryUnwrapSpan(ref object message, out ActivityContext span)
    {
        var traced = message as TracedMessage;
        (message, span) = traced is null ? (message, default) : (traced.Message, traced.Caller);
        return traced is not null;
    }

    private static void Administer(IActorRef proxy, ISmrMessage message, string? address, RequestCompletion caller) =>
        proxy.Tell(new AdministrationRequest(message, caller) { At = address }, ActorRefs.NoSender);

    private sealed class StatusCompletion(RequestCompletion caller) : RequestCompletion
    {
        public override void Answer(in SmrResult<object?> result) =>
            caller.Answer(result with { Value = (result.Value as StatusReport)?.Status });
    }
}
