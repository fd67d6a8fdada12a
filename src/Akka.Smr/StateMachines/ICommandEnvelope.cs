using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>
/// A command that carries another one to a part of the state machine. Whether all members can run it depends on what it carries: on the type, and on
/// the serializer and manifest of the bytes.
/// </summary>
[ExtensionApi]
internal interface ICommandEnvelope
{
    /// <summary>What is carried.</summary>
    object Message { get; }

    /// <summary>It as a <see cref="Protocol.Serialization.UserPayload"/>, for a carrier that was read from bytes; else empty.</summary>
    ReadOnlyMemory<byte> Payload { get; }
}
