using Akka.Smr.Persistence.Protos;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <content>
/// Continues the journal after a recovery or a promotion. Readers may hold offsets of events that are lost. If new events got those
/// offsets, such a reader would skip them without notice.
/// </content>
internal sealed partial class JournalMachine
{
    private const string SkippedKey = "skipped";

    // The least number of offsets that is skipped if the clock is behind the offsets.
    private const long MinSkippedOffsets = 1L << 32;

    private SkippedOffsets Skipped => SkippedOffsets.Parser.ParseFrom(_meta.Get(SkippedKey) ?? []);

    /// <summary>A journal stores fewer than a million events a second, so the time in microseconds exceeds every lost offset.</summary>
    private void OnSuccession(Succession succession)
    {
        var (head, skipped) = (Head, Skipped);

        // An import continues at the offsets of its source, and nothing has read the closed journal.
        if (!succession.IsRecovery || head.ClosedReason.Length > 0)
            return;
        var next = Math.Max(succession.UtcMicroseconds, head.LastOffset + MinSkippedOffsets);
        skipped.Ranges.Add(new OffsetRange { After = head.LastOffset, Before = next });
        head.LastOffset = next;
        (Head, _meta[SkippedKey]) = (head, skipped.ToByteArray());
    }

    /// <summary>Returns the failure of a read that continues after a lost event, and null for any other read.</summary>
    private object? LostOffset(ReadPage query) =>
        query.Listing != Listing.Stream && query.After > 0
        && Skipped.Ranges.FirstOrDefault(range => range.After < query.After && query.After < range.Before) is { } lost
            ? Fail(
                $"Cannot read after offset {query.After}: the events after offset {lost.After} were lost when a standby was promoted or "
                + $"the journal was recovered. Undo or rebuild what was derived from them, and then read after offset {lost.After}.")
            : null;
}
