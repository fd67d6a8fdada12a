using Akka.Smr.Calls;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// Encodes the data that accompanies a failure's text: the <see cref="SmrFailure"/> (one byte), followed by the refusal's value as a
/// <see cref="Values.Payloads.UserPayload"/> if it has one. Null stands for a failure without such data. The arrays must not be modified.
/// </summary>
[ExtensionApi]
internal static class FailureCause
{
    /// <summary>A failure must fit in any reply, because a reply that is too large counts as done.</summary>
    public const int MaxValueBytes = 12 * 1024;

    private static readonly byte[][] WithoutValue = [.. Enum.GetValues<SmrFailure>().Select(static kind => new[] { (byte)kind })];

    public static byte[] Threw => WithoutValue[(int)SmrFailure.Threw];

    public static byte[]? Of(SmrFailure kind) => kind == SmrFailure.Unspecified ? null : WithoutValue[(int)kind];

    public static SmrFailure KindOf(byte[]? cause) =>
        cause is [var kind, ..] && kind < WithoutValue.Length ? (SmrFailure)kind : SmrFailure.Unspecified;

    /// <summary>Returns a cause without its value.</summary>
    public static byte[]? KindOnly(byte[]? cause) => Of(KindOf(cause));

    /// <summary>Returns the result of a failed request. A value that this node cannot deserialize is reported in the detail.</summary>
    public static SmrResult<object?> ToResult(byte[]? cause, string text, Func<ReadOnlyMemory<byte>, object?> decode)
    {
        var result = new SmrResult<object?> { Outcome = SmrOutcome.Failed, Failure = KindOf(cause), Detail = text };
        try
        {
            return cause is { Length: > 1 } ? result with { RefusalValue = decode(cause.AsMemory(1)) } : result;
        }
        catch (Exception unreadable)
        {
            return result with { Detail = $"{text} (Its value can't be read on this node. Deploy its type: {unreadable.Message})" };
        }
    }
}
