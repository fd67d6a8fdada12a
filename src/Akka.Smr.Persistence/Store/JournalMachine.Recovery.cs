using Akka.Smr.Persistence.Protos;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <content>
/// Records the forks of the history: restores, recoveries and promotions. Each skips the offsets that the lost part may have issued, so an
/// offset never has two meanings. Readers and writers send the <see cref="Mark"/> of what they know, and are refused if it was lost.
/// </content>
internal sealed partial class JournalMachine
{
    private const string SkippedKey = "skipped";

    private SkippedOffsets Skipped => SkippedOffsets.Parser.ParseFrom(_meta.Get(SkippedKey) ?? []);

    /// <summary>True if commands store and check marks. In version 1 they have the results that they have in release 1.1.0.</summary>
    private bool HasMarks => Apply.Version >= 2;

    private static Mark MarkAt(HeadRow head, long offset) =>
        new() { Offset = offset, Origin = offset > head.OriginAfter ? head.Origin : 0 };

    private void OnSuccession(Succession succession)
    {
        // An import continues at the offsets of its source, so they are skipped when it finishes.
        if (Import.Running)
            Import = new ImportRow(Import) { ForkedAt = succession.UtcMicroseconds };
        else
            SkipOffsets(succession.UtcMicroseconds);
    }

    /// <summary>A journal stores fewer than a million events a second, so the time in microseconds exceeds every lost offset.</summary>
    private void SkipOffsets(long utcMicroseconds)
    {
        var (head, skipped) = (Head, Skipped);
        var next = RestoreIndexGap.StartAfter(head.LastOffset, utcMicroseconds);
        skipped.Ranges.Add(new OffsetRange { After = head.LastOffset, Before = next });
        head.LastOffset = next;
        (Head, _meta[SkippedKey]) = (head, skipped.ToByteArray());
    }

    /// <summary>Issues an offset. The caller stores the head.</summary>
    private long NextOffset(HeadRow head)
    {
        if (HasMarks && head.Origin == 0)
            (head.Origin, head.OriginAfter) = (Math.Max(Apply.UtcNow.UtcTicks, 1), head.LastOffset);
        return ++head.LastOffset;
    }

    private OffsetRange? SkippedAt(long offset) => Skipped.Ranges.FirstOrDefault(range => range.After < offset && offset < range.Before);

    private bool Holds(HeadRow head, Mark mark) =>
        mark.Offset <= head.LastOffset && mark.Origin == MarkAt(head, mark.Offset).Origin && SkippedAt(mark.Offset) is null;

    /// <summary>Returns the offset of an id's last write. If version 1 has removed its row, the journal's last offset covers it.</summary>
    private long LastOffsetOf(string persistenceId, StreamRow stream) =>
        stream.LastOffset > 0 || stream.Highest == 0 ? stream.LastOffset
        : _numbers.Get((persistenceId, stream.Highest)) is { } offset ? Numbers.FromRow(offset)
        : Head.LastOffset;

    private Mark MarkOf(string persistenceId, StreamRow stream) => MarkAt(Head, LastOffsetOf(persistenceId, stream));

    private bool IsLost(StreamRow stream, Fence known) => stream.Highest < known.Seen || (known.Mark is { } mark
        ? !Holds(Head, mark)
        : known.Continues && stream.Highest == known.Seen && stream.Writer != known.Writer);

    private StreamRow Describe(GetStream query)
    {
        var stream = StreamOf(query.PersistenceId);
        (stream.Mark, stream.IsLost) = (MarkOf(query.PersistenceId, stream), query.Known is { } known && IsLost(stream, known));
        return stream;
    }

    /// <summary>Returns the reply to a command whose sender knows lost events, and null for any other command.</summary>
    private Fenced? LossOf(string persistenceId, Fence? known) =>
        HasMarks && known is not null && StreamOf(persistenceId) is var stream && IsLost(stream, known)
            ? new Fenced { Highest = stream.Highest, Reason = FenceReason.Lost }
            : null;

    /// <summary>Returns the failure of a read that continues after a lost event, and null for any other read.</summary>
    private object? LostPosition(ReadPage query)
    {
        const string Cause = "were lost when the journal was restored or recovered, or a standby was promoted";
        if (query.Listing != Listing.Stream && SkippedAt(query.After) is { } lost)
        {
            return Fail(
                $"Cannot read after offset {query.After}: the events after offset {lost.After} {Cause}. Undo or rebuild what was derived "
                + $"from them, and then read after offset {lost.After}.");
        }

        if (query.Known is not { } known || Holds(Head, known))
            return null;
        var subject = query.Listing == Listing.Stream ? $"number {query.After} of \"{query.Name}\"" : $"offset {query.After}";
        return Fail(
            $"Cannot read after {subject}: "
            + (SkippedAt(known.Offset) is { } range
                ? $"the events after offset {range.After} {Cause}."
                : "the journal was bootstrapped again, or replaced by another one of the same name.")
            + " Rebuild what was derived from the lost events, and start the query or the actor again.");
    }
}
