using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// Tells a replica or proxy that its node is about to leave. A leader transfers leadership if another member can take over. A proxy rejects
/// new requests and completes the pending ones.
/// </summary>
internal sealed record PrepareToLeave : ILocalMessage
{
    public static PrepareToLeave Instance { get; } = new();
}

/// <summary>
/// The reply to <see cref="PrepareToLeave"/>. A replica sends it when it knows the new leader or the transfer has failed. A proxy sends it
/// when it has no pending requests.
/// </summary>
internal sealed record ReadyToLeave : ILocalMessage
{
    public static ReadyToLeave Instance { get; } = new();
}

/// <summary>
/// Tells a replica that its node is about to stop, so that it saves its state. The reply is <see cref="AdministrationDone"/>.
/// </summary>
internal sealed record TakeFinalSnapshot : ILocalMessage, IReplicaRequest
{
    public static TakeFinalSnapshot Instance { get; } = new();
}
