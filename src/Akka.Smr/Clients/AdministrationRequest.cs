using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>An admin request.</summary>
/// <param name="Message">The request to the replica. <see cref="AdministrationCall"/> must know the type of its reply.</param>
/// <param name="Caller">
/// The completion target. On success the value is the replica's reply for a read-only request, and true for any other.
/// </param>
internal sealed record AdministrationRequest(ISmrMessage Message, RequestCompletion Caller) : ILocalMessage
{
    /// <summary>The address of the target replica; null for this node's replica, or any replica that can handle the request.</summary>
    public string? At { get; init; }

    /// <summary>True if the request is read-only, so that it can be retried on any replica.</summary>
    public bool IsReadOnly => Message is GetStatus or GetDigest or GetLog or ReadBackup;

    /// <summary>True if only the leader can execute the request.</summary>
    public bool IsForLeader => Message is ILeaderRequest;
}

/// <summary>Asks the proxy for the present <see cref="AdministrationRoute"/> of a request.</summary>
internal sealed record FindRoute(AdministrationRequest Request) : ILocalMessage, IDeadLetterSuppression;

/// <summary>The replicas for an admin request.</summary>
/// <param name="Addresses">The addresses to try, in order.</param>
/// <param name="LeaderCandidates">The addresses among which the leader is looked for.</param>
internal sealed record AdministrationRoute(IReadOnlyList<string> Addresses, IReadOnlyList<string> LeaderCandidates)
    : ILocalMessage, IDeadLetterSuppression;
