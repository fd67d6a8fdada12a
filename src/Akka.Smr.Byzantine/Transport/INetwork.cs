using Akka.Actor;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine.Transport;

/// <summary>Authenticated connections. Any frame may be lost, so every sender repeats what matters. No method blocks.</summary>
internal interface INetwork
{
    /// <summary>Keeps connections to these validators, admits them and these clients, and closes all other connections.</summary>
    void Connect(IActorRef receiver, IReadOnlyList<ValidatorEndpoint> validators, IEnumerable<VerifyingKey> clients);

    void Send(VerifyingKey validator, Wire.Frame frame);

    /// <summary>Returns why there is no connection to a validator, or null.</summary>
    string? ProblemOf(VerifyingKey validator);
}

/// <summary>One connection. A client's key can have several.</summary>
internal interface ILink
{
    /// <summary>The key that the other side has proved to hold.</summary>
    VerifyingKey Peer { get; }

    void Send(Wire.Frame frame);
}

/// <summary>A received frame. Each key has only a few deliveries that are not done, so no peer can fill the receiver's mailbox.</summary>
internal sealed record ReceivedFrame(ILink Link, Wire.Frame Frame, Action Done)
    : INoSerializationVerificationNeeded, Event.IDeadLetterSuppression;
