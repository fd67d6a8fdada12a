using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups.Stores;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// The state that <c>restore-from</c> and a time in <c>restore-at</c> name. All members throw <see cref="InvalidDataException"/> if it
/// cannot be restored, and <see cref="IOException"/> for an unreadable file.
/// </summary>
/// <param name="Location">The backup, or the segment of an archive.</param>
/// <param name="File">That file.</param>
internal sealed record RestorePoint(string Location, BackupArchive File)
{
    /// <summary>The last index of a single group; null for the end of the file.</summary>
    public long? Index { get; init; }

    /// <summary>The time of the state, if it was found by a time.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Identifies the state like the id of a backup.</summary>
    public string Id =>
        Index is null ? File.Id : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{File.Id} {Index}")), 0, 16);

    /// <summary>Opens a file, or looks for a time in an archive. It reads the names of the segments, but only a few of the files.</summary>
    public static RestorePoint Find(string location, DateTimeOffset? time)
    {
        if (time is { } at)
        {
            return ArchiveFolder.At(location) is { } folder ? new ArchiveSearch(folder, at).Find() : throw new InvalidDataException(
                $"A time can be restored only from an archive. {ArchiveFolder.Naming} To restore a file, set restore-at = 0.");
        }

        // A backup may have any name, including that of an archive.
        try
        {
            return new RestorePoint(location, BackupArchive.Open(location));
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException && ArchiveFolder.ScheduleOf(location) is not null)
        {
            throw new InvalidDataException(
                $"{failure.Message} If it is an archive, restore-at must be a time, as in: \"{Timestamps.Example}\".", failure);
        }
    }

    /// <summary>Finds the state without waiting for the network; see <see cref="BackgroundRead{T}"/>.</summary>
    public static RestorePoint Peek(string location, DateTimeOffset? time) =>
        BackgroundRead<RestorePoint>.Latest(location, time, () => Find(location, time));

    /// <summary>Waits a limited time for the result that <see cref="Peek"/> will return.</summary>
    public static void Prepare(string location, DateTimeOffset? time) =>
        BackgroundRead<RestorePoint>.Prepare(location, time, () => Find(location, time));

    /// <summary>Returns the data of a group. For a segment, that is an earlier state and the log since then.</summary>
    /// <param name="group">The group.</param>
    /// <param name="restores">Shares and releases the fetched segments. Without it, the garbage collector releases them.</param>
    public BackupFile Read(string group, RunningRestores? restores = null)
    {
        var own = File.Group(group);
        return File.Format != BackupArchive.SegmentFormat
            ? own
            : (restores?.ChainOf(this, group) ?? new ArchiveChain(this, new LocalCopies()))
                .Read(File.Manifest.Region is null ? File.Manifest.Groups[0].Name : group);
    }
}
