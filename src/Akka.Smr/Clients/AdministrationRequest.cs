using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>An operator's call.</summary>
/// <param name="Message">One of the messages of <c>Protocol/Administration.cs</c>.</param>
/// <param name="Caller">Who waits. The value of what is done is the replica's answer to a question, and true for everything else.</param>
internal sealed record AdministrationRequest(ISmrMessage Message, RequestCompletion Caller) : ILocalMessage
{
    /// <summary>The address of the one replica that is meant; null for this node's, or whoever can help.</summary>
    public string? At { get; init; }

    /// <summary>Whether it only asks, so that it may be asked again, and of anybody.</summary>
    public bool IsQuestion => Message is GetStatus or GetDigest or GetLog or ReadBackup;

    /// <summary>Whether only the leader can do it.</summary>
    public bool IsForLeader => !IsQuestion && Message is not DemandSnapshot;
}
