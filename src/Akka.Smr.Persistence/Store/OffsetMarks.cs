using Akka.Smr.Persistence.Protos;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <summary>
/// Issues offsets, and records the forks of the history: restores, recoveries and promotions. Each skips the offsets that the lost part may
/// have issued, so an offset never has two meanings. Readers and writers send the <see cref="Mark"/> of what they know, and are refused if
/// it was lost.
/// </summary>
/// <param name="tables">The tables.</param>
/// <param name="apply">The context of the current command or query.</param>
/// <param name="groupOrigin">Returns the group's <see cref="ForkHistory.RootIdOf"/>.</param>
internal sealed class OffsetMarks(JournalTables tables, ApplyContext apply, Func<ulong> groupOrigin)
{
    private const string SkippedKey = "skipped";

    /// <summary>True if commands store and check marks. In version 1 they have the results that they have in release 1.1.0.</summary>
    public bool AreStored => apply.Version >= 2;

    public bool HasForeignOffsets => Skipped.Ranges is [{ IsForeign: true }, ..];

    private SkippedOffsets Skipped => tables.Meta.Parse(SkippedKey, SkippedOffsets.Parser);

    public static Mark At(HeadRow head, long offset) => new() { Offset = offset, Origin = offset > head.OriginAfter ? head.Origin : 0 };

    /// <summary>A journal stores fewer than a million events a second, so the time in microseconds exceeds every lost offset.</summary>
    public void SkipOffsets(long utcMicroseconds, bool areForeign = false)
    {
        var (head, skipped) = (tables.Head, Skipped);
        var next = RestoreIndexGap.StartAfter(head.LastOffset, utcMicroseconds);
        skipped.Ranges.Add(new OffsetRange { After = head.LastOffset, Before = next, IsForeign = areForeign });
        head.LastOffset = next;
        (tables.Head, tables.Meta[SkippedKey]) = (head, skipped.ToByteArray());
    }

    /// <summary>Skips the offsets that the source of an import may have issued, so that no reader resumes at one of them.</summary>
    public void SkipForeignOffsets() =>
        SkipOffsets((apply.UtcNow - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond, areForeign: true);

    /// <summary>Issues an offset. The caller stores the head.</summary>
    public long NextOffset(HeadRow head)
    {
        if (AreStored && head.Origin == 0)
            (head.Origin, head.OriginAfter) = (Math.Max(apply.UtcNow.UtcTicks, 1), head.LastOffset);
        return ++head.LastOffset;
    }

    public bool Holds(HeadRow head, Mark mark) =>
        mark.Offset <= head.LastOffset && mark.Origin == At(head, mark.Offset).Origin && SkippedAt(mark.Offset) is null;

    /// <summary>Returns the offset of an id's last write. If version 1 has removed its row, the journal's last offset covers it.</summary>
    public long LastOffsetOf(string persistenceId, StreamRow stream) =>
        stream.LastOffset > 0 || stream.Highest == 0 ? stream.LastOffset
        : tables.Offsets.Get((persistenceId, stream.Highest)) is { } offset ? Numbers.FromRow(offset)
        : tables.Head.LastOffset;

    public Mark Of(string persistenceId, StreamRow stream) => At(tables.Head, LastOffsetOf(persistenceId, stream));

    public StreamRow Describe(GetStream query)
    {
        var stream = tables.StreamOf(query.PersistenceId);
        (stream.Mark, stream.IsLost) = (Of(query.PersistenceId, stream), query.Known is { } known && IsLost(stream, known));
        (stream.GroupRootId, stream.TakesParts) = (groupOrigin(), AreStored);
        stream.HasForked = Skipped.Ranges is [.., { IsForeign: false }];
        stream.OpenRun.Clear();
        stream.OpenRunEnd = 0;
        return stream;
    }

    /// <summary>Returns the reply to a command whose sender knows lost events, and null for any other command.</summary>
    public Fenced? LossOf(string persistenceId, Fence? known) =>
        AreStored && known is not null && tables.StreamOf(persistenceId) is var stream && IsLost(stream, known)
            ? new Fenced { Highest = stream.Highest, Reason = FenceReason.Lost }
            : null;

    /// <summary>Returns the recovery of a command's sender. One from an earlier journal of this name precedes all others.</summary>
    public RecoveredAt? RecoveryOf(Fence? known) => !AreStored || known?.RecoveredAt is not { } recovery ? null
        : recovery.Index < apply.Index && !IsOfOtherJournal(recovery) ? recovery
        : new RecoveredAt();

    /// <summary>Returns the failure of a read that continues after a lost event, and null for any other read.</summary>
    public CommandFailure? LostPosition(ReadPage query)
    {
        const string Cause = "were lost when the journal was restored or recovered, or a standby was promoted";
        if (query.Listing != Listing.Stream && SkippedAt(query.After) is { } lost)
        {
            if (lost.IsForeign)
            {
                return new CommandFailure(
                    $"Cannot read after offset {query.After}: the import of this journal has given all events new offsets. Read from the "
                    + "start, or after the LastOffset that the import has returned and logged.");
            }

            return new CommandFailure(
                $"Cannot read after offset {query.After}: the events after offset {lost.After} {Cause}. Undo or rebuild what was derived "
                + $"from them, and then read after offset {lost.After}.");
        }

        if (query.Known is not { } known || Holds(tables.Head, known))
            return null;
        var subject = query.Listing == Listing.Stream ? $"number {query.After} of \"{query.Name}\"" : $"offset {query.After}";
        return new CommandFailure(
            $"Cannot read after {subject}: "
            + (SkippedAt(known.Offset) is { } range
                ? $"the events after offset {range.After} {Cause}."
                : "the journal was bootstrapped again, or replaced by another one of the same name.")
            + " Rebuild what was derived from the lost events, and start the query or the actor again.");
    }

    private OffsetRange? SkippedAt(long offset) => Skipped.Ranges.FirstOrDefault(range => range.After < offset && offset < range.Before);

    private bool IsOfOtherJournal(RecoveredAt? recovery) =>
        recovery is { GroupRootId: not 0 } && groupOrigin() is not 0 and var origin && origin != recovery.GroupRootId;

    /// <summary>The mark of an actor without events fits every journal, so the origin of its recovery decides.</summary>
    private bool IsLost(StreamRow stream, Fence known) => stream.Highest < known.Seen
        || (known.Seen == 0 && IsOfOtherJournal(known.RecoveredAt))
        || (known.Mark is { } mark
            ? !Holds(tables.Head, mark)
            : known.Continues && stream.Highest == known.Seen && stream.Writer != known.Writer);
}
