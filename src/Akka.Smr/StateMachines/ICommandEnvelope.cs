using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>
/// A command that wraps another command for a part of the state machine. Whether all members can run it depends on the wrapped command: on
/// its type, serializer and manifest.
/// </summary>
[ExtensionApi]
internal interface ICommandEnvelope
{
    /// <summary>The wrapped command.</summary>
    object Message { get; }

    /// <summary>
    /// The wrapped command as a <see cref="Values.Payloads.UserPayload"/> if the envelope was deserialized; otherwise empty.
    /// </summary>
    ReadOnlyMemory<byte> Payload { get; }
}
