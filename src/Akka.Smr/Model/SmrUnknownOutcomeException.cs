using System.Runtime.Serialization;
using Akka.Actor;

namespace Akka.Smr;

/// <summary>
/// This node does not know whether the command was, or will be, applied. A retry with the same session and sequence number is deduplicated.
/// Any other retry may apply the command twice.
/// </summary>
public sealed class SmrUnknownOutcomeException : AkkaException
{
    /// <summary>Creates the exception.</summary>
    public SmrUnknownOutcomeException(UnknownReason reason, string message)
        : base(message)
    {
        Reason = reason;
    }

#pragma warning disable SYSLIB0051, CS0672 // Akka.NET needs these two members to send an exception to another node.
    private SmrUnknownOutcomeException(SerializationInfo info, StreamingContext context)
        : base(info, context)
    {
        Reason = (UnknownReason)info.GetByte(nameof(Reason));
    }

    /// <inheritdoc />
    public override void GetObjectData(SerializationInfo info, StreamingContext context)
    {
        base.GetObjectData(info, context);
        info.AddValue(nameof(Reason), (byte)Reason);
    }
#pragma warning restore SYSLIB0051, CS0672

    /// <summary>The reason why the outcome is unknown.</summary>
    public UnknownReason Reason { get; }
}
