using System.Runtime.Serialization;
using Akka.Actor;

namespace Akka.Smr;

/// <summary>
/// The handler of a command or query called <c>Fail</c> or threw. A failed command is committed to the log, but leaves the state unchanged
/// on every replica.
/// </summary>
public sealed class SmrCommandFailedException : AkkaException
{
    /// <summary>Creates the exception. The message is the handler's failure reason, or the message of its exception.</summary>
    public SmrCommandFailedException(string message, long index)
        : base(message)
    {
        Index = index;
    }

#pragma warning disable SYSLIB0051, CS0672 // Akka.NET needs these two members to send an exception to another node.
    private SmrCommandFailedException(SerializationInfo info, StreamingContext context)
        : base(info, context)
    {
        Index = info.GetInt64(nameof(Index));
    }

    /// <inheritdoc />
    public override void GetObjectData(SerializationInfo info, StreamingContext context)
    {
        base.GetObjectData(info, context);
        info.AddValue(nameof(Index), Index);
    }
#pragma warning restore SYSLIB0051, CS0672

    /// <summary>The log index of the command, or the applied index at which a query was served.</summary>
    public long Index { get; }
}
