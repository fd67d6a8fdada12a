using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Ledger.Verification.Trees;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Store;

/// <summary>
/// Appends events together with the position of their source, if the sender knows the stored position. It compares the position itself,
/// because a counter would repeat after a restore.
/// </summary>
/// <param name="rounds">Appends the entries.</param>
/// <param name="positions">The position of each source.</param>
/// <param name="events">The index of each event's entry, by its leaf hash.</param>
/// <param name="timestamps">The time of each event. A source that was rolled back is read from its start again.</param>
internal sealed class FollowedSources(
    SigningRounds rounds, Table<string, byte[]> positions, Table<byte[], long> events,
    Table<(string Source, int Feed, long Sequence), long> timestamps)
{
    private const int MaxSourceLength = 200;

    public SourcePosition PositionOf(string source) => SourcePosition.Parser.ParseFrom(positions.Get(source) ?? []);

    public IMessage Find(FindEvent query) =>
        events.TryGet(query.Leaf.ToByteArray(), out var index) ? new EntryIndex { Index = index } : new Missing();

    /// <summary>Returns null if the events were appended.</summary>
    public IMessage? Append(AppendEvents command)
    {
        if (command.Source.Length > MaxSourceLength || command.Source.Any(char.IsControl))
            throw new InvalidOperationException($"The name of a source must have at most {MaxSourceLength} printable characters.");
        if (!rounds.IsOpen)
            return new NoOrigin();
        if (Statements.HashOf(PositionOf(command.Source)) != command.ExpectedHash)
            return new Refused { IsOutdated = true };

        foreach (var gap in command.Gaps)
            rounds.Append(ReservedEntries.Gap(command.Source, gap.Feed, gap.Recorded, gap.ResumesAfter));
        var fresh = command.Entries.Where((_, i) => TryRecord(command.Source, command.Events[i])).ToList();
        var index = rounds.Append(fresh);
        foreach (var entry in fresh)
            events[Merkle.Leaf(entry.Span)] = index++;
        positions[command.Source] = command.Position.ToByteArray();
        return null;
    }

    private bool TryRecord(string source, FeedPosition at)
    {
        if (timestamps.TryGet((source, at.Feed, at.Sequence), out var known) && known == at.Timestamp)
            return false;
        timestamps[(source, at.Feed, at.Sequence)] = at.Timestamp;
        return true;
    }
}
