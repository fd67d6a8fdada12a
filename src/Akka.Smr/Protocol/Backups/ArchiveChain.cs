using Akka.Smr.Protocol.Backups.Stores;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// The files from which the groups of a segment are restored. It follows the segment's parents until it has a whole state of each group,
/// either in a segment or in a scheduled backup. Immutable once constructed.
/// </summary>
internal sealed class ArchiveChain
{
    private readonly Dictionary<string, (BackupArchive File, ManifestGroup Group)> _bases = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Stack<ArchivedEntries>> _logs;

    /// <summary>Throws <see cref="InvalidDataException"/> if a segment is missing or corrupt.</summary>
    /// <param name="point">The last segment.</param>
    /// <param name="copies">Keeps the segments of an object store for the replay.</param>
    /// <param name="onFetched">Receives the number of segments that have been read, and an estimate of the total.</param>
    public ArchiveChain(RestorePoint point, LocalCopies copies, Action<int, int>? onFetched = null)
    {
        Point = point;
        _logs = point.File.Manifest.Groups.ToDictionary(static group => group.Name, static _ => new Stack<ArchivedEntries>());
        var (folder, last) = ArchiveFolder.OfSegment(point.Location);
        var (segments, unreadable) = (AncestryOf(folder, last), new List<string>());
        var files = folder.Backups(unreadable);
        var baseTime = files.Select(static file => file.Manifest.UtcTicks).LastOrDefault(ticks => ticks <= last.Time.UtcTicks);
        var expected = segments.Count(segment => segment.Time.UtcTicks >= baseTime);
        var backups = files
            .SelectMany(static file => file.Manifest.Groups.Select(group => (File: file, Group: group, Header: group.ReadHeader())))
            .Where(backup => backup.Group.IsConfirmed && !(backup.Header.Last.Value > point.Index))
            .ToLookup(static backup => backup.Header.Snapshot.Group);
        foreach (var (index, file) in folder.ReadEach(segments, segment => folder.Open(segment, copies)).Index())
        {
            onFetched?.Invoke(index + 1, index < expected ? expected : segments.Count);
            var location = folder.LocationOf(segments[index]);
            foreach (var group in file.Manifest.Groups.Where(group => _logs.ContainsKey(group.Name) && !_bases.ContainsKey(group.Name)))
            {
                if (!group.IsIncrement)
                {
                    _bases[group.Name] = (file, group);
                    continue;
                }

                var header = group.ReadHeader();
                if (group.Log.Bytes > 0)
                {
                    _logs[group.Name].Push(new ArchivedEntries(
                        location, file.ReaderOf(group.Log), header.Snapshot.Id.Index, header.Snapshot.ClusterTimeTicks, header.Last));
                }

                var within = backups[header.Snapshot.Group].Where(backup => EndsWithin(backup.Header, header));
                if (within.LastOrDefault(backup => backup.Group.ReadEnd().IsPrefixOf(group.ReadEnd())) is { File: not null } found)
                    _bases[group.Name] = (found.File, found.Group);
            }

            if (_bases.Count == _logs.Count)
                return;
        }

        throw new InvalidDataException(
            $"The archive has a gap: the segment before {folder.LocationOf(segments[^1])} is missing, and no later backup replaces it. "
            + $"Copy that file back, or choose a time that smr archive lists.{ArchiveFolder.DescribeUnreadable(unreadable)}");
    }

    public RestorePoint Point { get; }

    public IEnumerable<ArchivedEntries> LogOf(string group) => _logs[group];

    public BackupFile Read(string group) => new(_bases[group].File, _bases[group].Group) { Continuation = new ArchivedLog(this, group) };

    /// <summary>Lists a segment and its parents, as far as they exist.</summary>
    private static List<ArchiveSegment> AncestryOf(ArchiveFolder folder, ArchiveSegment last)
    {
        var all = folder.Segments(ArchiveSegment.PrefixOf(last.History)).ToLookup(static each => each.Number);
        List<ArchiveSegment> ancestry = [last];
        while (all[ancestry[^1].Number - 1].FirstOrDefault(ancestry[^1].Continues) is { } parent)
            ancestry.Add(parent);
        return ancestry;
    }

    private static bool EndsWithin(BackupHeader backup, BackupHeader increment) => backup.Last == increment.Last
        ? backup.ClusterTimeTicks == increment.ClusterTimeTicks
        : backup.Last >= increment.Snapshot.Id.Index && backup.Last < increment.Last;
}
