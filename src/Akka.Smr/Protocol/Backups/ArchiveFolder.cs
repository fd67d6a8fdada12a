using Akka.Smr.Protocol.Backups.Stores;

namespace Akka.Smr.Protocol.Backups;

/// <summary>The files of an archive, which is a folder next to the backups of its schedule. All calls may block.</summary>
/// <param name="directory">The schedule's directory.</param>
/// <param name="schedule">The group or region, or <see cref="Cluster"/>.</param>
internal sealed class ArchiveFolder(string directory, RestoreTarget schedule)
{
    public const string Naming = "An archive is the folder NAME.archive, NAME.region-archive or _cluster.archive in backup.directory.";

    private const string GroupSuffix = ".archive";
    private const string RegionSuffix = ".region-archive";
    private const string OverlapPrefix = "overlap-";

    private readonly IBackupStore _backups = BackupStores.OfFolder(directory);

    /// <summary>Names the schedule of the whole cluster.</summary>
    public static RestoreTarget Cluster { get; } = new("_cluster", IsRegion: false);

    public bool IsOfCluster => schedule == Cluster;

    private IBackupStore Store =>
        field ??= BackupStores.OfFolder(_backups.LocationOf(schedule.Name + (schedule.IsRegion ? RegionSuffix : GroupSuffix)));

    /// <summary>Returns null if a path or URL does not have the name of an archive.</summary>
    public static ArchiveFolder? At(string location) => ScheduleOf(location) is { } schedule
        ? new ArchiveFolder(BackupStores.OfFile(WithoutEndingSlash(location)).Store.LocationOf(""), schedule)
        : null;

    /// <inheritdoc cref="At" />
    public static RestoreTarget? ScheduleOf(string location) =>
        Path.GetFileName(WithoutEndingSlash(location).Split('?')[0]) is var name
        && Path.GetExtension(name) is (GroupSuffix or RegionSuffix) and var suffix
            ? new RestoreTarget(name[..^suffix.Length], suffix == RegionSuffix)
            : null;

    /// <summary>Throws <see cref="InvalidDataException"/> if the file was renamed or moved out of its archive.</summary>
    public static (ArchiveFolder Folder, ArchiveSegment Segment) OfSegment(string location) =>
        BackupStores.OfFile(location) is var (store, name) && At(store.LocationOf("")) is { } folder
        && ArchiveSegment.Parse(name) is { } segment
            ? (folder, segment)
            : throw new InvalidDataException($"The file is a segment, which needs its original name and the rest of its archive. {Naming}");

    /// <summary>Adds a file's location to the error of a read, because a restore reads many files.</summary>
    public static TResult Reading<TSource, TResult>(string location, TSource source, Func<TSource, TResult> read)
    {
        try
        {
            return read(source);
        }
        catch (InvalidDataException corrupt)
        {
            throw new InvalidDataException($"{location}: {corrupt.Message}", corrupt);
        }
    }

    /// <summary>Returns a sentence to append to an error that the unreadable <see cref="Backups"/> may explain, if there are any.</summary>
    public static string DescribeUnreadable(List<string> failures) =>
        failures.Count == 0 ? "" : $" Of the backups, {failures.Count} could not be read. {failures[^1]}";

    /// <summary>Names the empty file which records that a possible clone has archived at the same time as its source.</summary>
    public static string OverlapName(uint source, uint clone) => $"{OverlapPrefix}{source:x8}-{clone:x8}";

    public IReadOnlyList<string> Overlaps() => Store.List(OverlapPrefix);

    public Task RecordOverlap(uint source, uint clone, CancellationToken cancellationToken) =>
        Store.Create(OverlapName(source, clone), overwrite: true, static _ => Task.CompletedTask, cancellationToken);

    public string LocationOf(ArchiveSegment segment) => Store.LocationOf(segment.Name);

    /// <summary>Lists the segments whose names have a prefix, by history and number.</summary>
    public List<ArchiveSegment> Segments(string prefix = "") =>
        [.. Store.List(prefix).Select(ArchiveSegment.Parse).OfType<ArchiveSegment>()];

    /// <summary>Returns the newest segment of a history; null for none. Given a recent segment, it lists only a few names.</summary>
    public ArchiveSegment? Newest(uint history, ArchiveSegment? recent)
    {
        const int MaxSteps = 8;
        var newest = recent?.History == history ? Last(recent.Number) : null;
        for (var steps = 0; newest is not null && steps < MaxSteps; steps++)
        {
            if (Last(newest.Number + 1) is not { } next)
                return newest;
            newest = next;
        }

        return Last(number: null);

        ArchiveSegment? Last(long? number) => Segments(ArchiveSegment.PrefixOf(history, number)).LastOrDefault();
    }

    /// <summary>Throws <see cref="InvalidDataException"/> if the file is corrupt, or is not the segment that its name states.</summary>
    public BackupArchive Open(ArchiveSegment segment, LocalCopies? copies = null) => Reading(LocationOf(segment), Store, store =>
        new BackupArchive(store.Fetch(segment.Name, copies)) is var file && file.Id.StartsWith(segment.Id, StringComparison.Ordinal)
            ? file
            : throw BackupBlock.Corrupt("its id does not match its name"));

    /// <summary>Returns null if the segment is corrupt, gone, or refused by the store.</summary>
    public BackupManifest? ManifestOf(ArchiveSegment segment)
    {
        try
        {
            return Open(segment).Manifest;
        }
        catch (Exception failure) when (BackupStores.IsUnusableFile(failure))
        {
            return null;
        }
    }

    /// <summary>Reads files in order, and from an object store several at a time.</summary>
    public IEnumerable<TResult> ReadEach<TFile, TResult>(IEnumerable<TFile> files, Func<TFile, TResult> read) =>
        _backups is FolderStore ? files.Select(read) : ReadAhead.Select(files, read);

    /// <summary>Returns the locations of the files that are named like the schedule's backups, oldest first.</summary>
    public IEnumerable<string> BackupLocations() => _backups.List($"{schedule.Name}-")
        .Where(name => name.Length == $"{schedule.Name}-20261226T030000Z.backup".Length)
        .Where(static name => name.EndsWith("Z.backup", StringComparison.Ordinal)).Select(_backups.LocationOf);

    /// <summary>Opens the readable backups of the schedule, oldest first.</summary>
    /// <param name="failures">Receives the errors of the others. Without it, a failure that may be transient is thrown.</param>
    public List<BackupArchive> Backups(List<string>? failures = null)
    {
        var opened = ReadEach(BackupLocations(), TryOpen).ToList();
        failures?.AddRange(opened.Select(static one => one.Failure).OfType<string>());
        return
        [
            .. opened.Select(static one => one.File).OfType<BackupArchive>()
                .Where(backup => schedule.Name.Equals(backup.Manifest.Region, StringComparison.Ordinal) == schedule.IsRegion),
        ];

        (BackupArchive? File, string? Failure) TryOpen(string location)
        {
            try
            {
                return (Reading(location, location, BackupArchive.Open), null);
            }
            catch (Exception failure) when (BackupStores.IsUnusableFile(failure) || (failure is IOException && failures is not null))
            {
                return (null, failure.Message);
            }
        }
    }

    public async Task<BackupInfo> Write(ArchiveSegment segment, Func<Stream, Task<BackupInfo>> write, CancellationToken cancellationToken)
    {
        // The name has a random id, so no other file is replaced.
        BackupInfo? written = null;
        await Store.Create(segment.Name, overwrite: true, Fill, cancellationToken).ConfigureAwait(false);
        return written!;

        async Task Fill(Stream stream) => written = await write(stream).ConfigureAwait(false);
    }

    /// <summary>Deletes the start of a history in order, so that an interruption leaves no gap.</summary>
    public void DeleteBefore(uint history, long number, CancellationToken cancellationToken)
    {
        var prefix = ArchiveSegment.PrefixOf(history);
        foreach (var segment in Segments(prefix).TakeWhile(segment => segment.Number < number))
        {
            cancellationToken.ThrowIfCancellationRequested();
            Store.Delete(segment.Name);
        }

        Store.DeleteUnfinished(prefix, name => ArchiveSegment.Parse(name)?.Number < number);
    }

    private static string WithoutEndingSlash(string location) => location.Replace("/?", "?", StringComparison.Ordinal).TrimEnd('/', '\\');
}
