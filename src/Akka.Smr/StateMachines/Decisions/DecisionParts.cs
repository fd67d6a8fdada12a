using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Decisions;

/// <summary>
/// Splits a decision into entry payloads. All but the last are logged as <see cref="EntryKind.DecisionPart"/>. Each payload starts
/// with a byte that is 1 for the first part and 0 for the others.
/// </summary>
internal static class DecisionParts
{
    public const byte First = 1;

    /// <summary>Returns the number of entries that a decision needs.</summary>
    public static int CountFor(int decisionBytes, int maxEntryBytes) => (decisionBytes + maxEntryBytes - 2) / (maxEntryBytes - 1);

    /// <summary>Splits a decision into exactly this many payloads of about equal size.</summary>
    public static byte[][] Split(ReadOnlySpan<byte> decision, int count)
    {
        var parts = new byte[count][];
        for (var i = 0; i < count; i++)
        {
            var (from, to) = ((int)((long)decision.Length * i / count), (int)((long)decision.Length * (i + 1) / count));
            parts[i] = [i == 0 ? First : (byte)0, .. decision[from..to]];
        }

        return parts;
    }

    /// <summary>Splits a failure. It has no events that depend on its index, so it is moved to the index of its last part.</summary>
    /// <param name="failure">The failure, at the index of its first part.</param>
    /// <param name="maxEntryBytes">The maximum size of a payload.</param>
    public static byte[][] OfFailure(in LoggedDecision failure, int maxEntryBytes)
    {
        // The larger index may need more bytes.
        var count = CountFor(failure.Encode().Length + sizeof(long), maxEntryBytes);
        return Split((failure with { At = failure.At with { Index = new LogIndex(failure.At.Index.Value + count - 1) } }).Encode(), count);
    }
}
