using System.Runtime.Serialization;
using Akka.Actor;

namespace Akka.Smr;

/// <summary>The request was not applied and never will be. It is safe to retry.</summary>
public sealed class SmrRejectedException : AkkaException
{
    /// <summary>Creates the exception.</summary>
    public SmrRejectedException(SmrRejection reason, string message, string? leader = null, TimeSpan retryAfter = default)
        : base(message)
    {
        Reason = reason;
        Leader = leader;
        RetryAfter = retryAfter;
    }

#pragma warning disable SYSLIB0051, CS0672 // Akka.NET needs these two members to send an exception to another node.
    private SmrRejectedException(SerializationInfo info, StreamingContext context)
        : base(info, context)
    {
        Reason = (SmrRejection)info.GetByte(nameof(Reason));
        Leader = info.GetString(nameof(Leader));
        RetryAfter = new TimeSpan(info.GetInt64(nameof(RetryAfter)));
    }

    /// <inheritdoc />
    public override void GetObjectData(SerializationInfo info, StreamingContext context)
    {
        base.GetObjectData(info, context);
        info.AddValue(nameof(Reason), (byte)Reason);
        info.AddValue(nameof(Leader), Leader);
        info.AddValue(nameof(RetryAfter), RetryAfter.Ticks);
    }
#pragma warning restore SYSLIB0051, CS0672

    /// <summary>The reason for the rejection.</summary>
    public SmrRejection Reason { get; }

    /// <summary>The name of the leader, if known.</summary>
    public string? Leader { get; }

    /// <summary>The suggested delay before a retry; zero to retry immediately.</summary>
    public TimeSpan RetryAfter { get; }

    /// <summary>The cause, on the node that made the request.</summary>
    internal ReasonCode Code { get; init; }
}
