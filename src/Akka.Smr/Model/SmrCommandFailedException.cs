using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Smr.Calls;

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
        Failure = FailureIn(info);
    }

    /// <inheritdoc />
    public override void GetObjectData(SerializationInfo info, StreamingContext context)
    {
        base.GetObjectData(info, context);
        info.AddValue(nameof(Index), Index);
        info.AddValue(nameof(Failure), (int)Failure);
    }
#pragma warning restore SYSLIB0051, CS0672

    /// <summary>The log index of the command, or the applied index at which a query was served.</summary>
    public long Index { get; }

    /// <summary>Tells a refusal from an exception of the handler.</summary>
    public SmrFailure Failure { get; init; }

    /// <summary>
    /// The value with which the handler has refused the request; null if it gave none. An exception that is sent to another node loses it,
    /// so ask through a proxy on the caller's own node.
    /// </summary>
    public object? RefusalValue { get; init; }

    /// <summary>Reads the kind from a serialized exception. An earlier release writes none.</summary>
    internal static SmrFailure FailureIn(SerializationInfo info)
    {
        foreach (var entry in info)
        {
            if (entry.Name == nameof(Failure))
                return (SmrFailure)info.GetInt32(nameof(Failure));
        }

        return SmrFailure.Unspecified;
    }
}
