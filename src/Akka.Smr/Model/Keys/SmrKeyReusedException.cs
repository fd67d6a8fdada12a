using System.Runtime.Serialization;
using Akka.Actor;

namespace Akka.Smr;

/// <summary>
/// The idempotency key was first used for a different request. This request was not applied. The error is final: do not retry.
/// </summary>
public sealed class SmrKeyReusedException : AkkaException
{
    /// <summary>Creates the exception.</summary>
    public SmrKeyReusedException(string message, SmrKeyOutcome firstOutcome)
        : base(message)
    {
        FirstOutcome = firstOutcome;
    }

#pragma warning disable SYSLIB0051, CS0672 // Akka.NET needs these two members to send an exception to another node.
    private SmrKeyReusedException(SerializationInfo info, StreamingContext context)
        : base(info, context)
    {
        FirstOutcome = new SmrKeyOutcome
        {
            State = (SmrKeyState)info.GetByte(nameof(FirstOutcome.State)),
            Detail = info.GetString(nameof(FirstOutcome.Detail)),
            Index = info.GetInt64(nameof(FirstOutcome.Index)),
            Failure = SmrCommandFailedException.FailureIn(info),
        };
    }

    /// <inheritdoc />
    public override void GetObjectData(SerializationInfo info, StreamingContext context)
    {
        // Akka's own JSON would carry the reply, and may change its values.
        base.GetObjectData(info, context);
        info.AddValue(nameof(FirstOutcome.State), (byte)FirstOutcome.State);
        info.AddValue(nameof(FirstOutcome.Detail), FirstOutcome.Detail ?? "An exception from another node has no reply. Look up the key.");
        info.AddValue(nameof(FirstOutcome.Index), FirstOutcome.Index);
        info.AddValue(nameof(FirstOutcome.Failure), (int)FirstOutcome.Failure);
    }
#pragma warning restore SYSLIB0051, CS0672

    /// <summary>The outcome of the request that first used the key.</summary>
    public SmrKeyOutcome FirstOutcome { get; }
}
