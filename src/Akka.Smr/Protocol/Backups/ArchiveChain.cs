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
    public ArchiveChain(RestorePoint point)
    {
        Point = point;
        _logs = point.File.Manifest.Groups.ToDictionary(static group => group.Name, static _ => new Stack<ArchivedEntries>());
        var (folder, segment) = ArchiveFolder.OfSegment(point.Location);
        var segments = folder.Segments(ArchiveSegment.PrefixOf(segment.History)).ToLookup(static each => each.Number);
        var backups = folder.Backups()
            .SelectMany(static file => file.Manifest.Groups.Select(group => (File: file, Group: group, Header: group.ReadHeader())))
            .Where(backup => backup.Group.IsConfirmed && !(backup.Header.Last.Value > point.Index))
            .ToLookup(static backup => backup.Header.Snapshot.Group);
        while (true)
        {
            var (file, location) = (folder.Open(segment), folder.LocationOf(segment));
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
            segment = segments[segment.Number - 1].FirstOrDefault(segment.Continues) ?? throw new InvalidDataException(
                $"The archive has a gap: the segment before {location} is missing, and no later backup replaces it. Copy that file "
                + "back, or choose a time that smr archive lists.");
        }
    }

    public RestorePoint Point { get; }

    public IEnumerable<ArchivedEntries> LogOf(string group) => _logs[group];

    public BackupFile Read(string group) => new(_bases[group].File, _bases[group].Group) { Continuation = new ArchivedLog(this, group) };

    private static bool EndsWithin(BackupHeader backup, BackupHeader increment) => backup.Last == increment.Last
        ? backup.ClusterTimeTicks == increment.ClusterTimeTicks
        : backup.Last >= increment.Snapshot.Id.Index && backup.Last < increment.Last;
}
