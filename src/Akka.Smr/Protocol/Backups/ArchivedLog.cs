using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Protocol.Backups;

/// <summary>The entries of one group in one segment.</summary>
/// <param name="Location">The segment.</param>
/// <param name="Open">Reads its section.</param>
/// <param name="After">The index before the first entry.</param>
/// <param name="AfterTime">The cluster time at that index.</param>
/// <param name="Last">The last index.</param>
internal sealed record ArchivedEntries(string Location, Func<SectionReader> Open, LogIndex After, long AfterTime, LogIndex Last);

/// <summary>Reads the log of one group from a chain of segments, with bounded memory.</summary>
internal sealed class ArchivedLog(ArchiveChain chain, string group)
{
    /// <summary>The group's data in the last segment.</summary>
    public BackupFile End { get; } = chain.Point.File.Group(group);

    /// <summary>Returns the entries that follow a whole state. Segments that end at or before an index are not read.</summary>
    public IEnumerable<Entry> Entries(BackupHeader start, long after)
    {
        var last = start.Last;
        foreach (var part in chain.LogOf(group))
        {
            if (part.After > last || IsOtherEntry(part.After, part.AfterTime))
                throw Mismatch(part);
            using var entries = (part.Last.Value > after ? BackupFile.ReadLog(part.Open, part.After, part.Last) : []).GetEnumerator();
            while (ArchiveFolder.Reading(part.Location, entries, static log => log.MoveNext()))
            {
                if (IsOtherEntry(entries.Current.Index, entries.Current.ClusterTimeTicks))
                    throw Mismatch(part);
                if (entries.Current.Index > last)
                    yield return entries.Current;
            }

            last = part.Last;
        }

        bool IsOtherEntry(LogIndex index, long clusterTime) => index == start.Last && clusterTime != start.ClusterTimeTicks;

        InvalidDataException Mismatch(ArchivedEntries part) => new(
            $"The log of {group} in {part.Location} does not continue the backup that ends at index {start.Last}. A copy of the cluster "
            + "may have written that backup. Move it out of the directory.");
    }
}
