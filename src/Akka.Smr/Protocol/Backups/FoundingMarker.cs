using System.Text;
using System.Text.RegularExpressions;
using Akka.Smr.Protocol.Backups.Stores;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// A file in the backup directory that records that a group or region was bootstrapped, or restored from one backup. It tells a total loss
/// from a first start, which empty folders cannot. Its first line names the founder.
/// </summary>
/// <remarks>
/// No call waits for an object store: see <see cref="BackgroundRead{T}"/>. All throw <see cref="IOException"/> or
/// <see cref="UnauthorizedAccessException"/> if the directory cannot be used, or has not answered yet.
/// </remarks>
/// <param name="settings">The settings of the group, or of the region's coordinator group.</param>
/// <param name="backupId">The backup that is to be restored; null for an empty start.</param>
internal sealed class FoundingMarker(GroupSettings settings, string? backupId)
{
    private const int IdDigits = 16;

    private readonly string _directory = settings.Backup.MarkerDirectory;
    private readonly string _file = settings.Owner + (settings.Region.Length > 0 ? ".region" : "")
        + (backupId is null ? ".founded" : $".restored-{backupId[..Math.Min(IdDigits, backupId.Length)]}");

    public string Location => Store.LocationOf(_file);

    private IBackupStore Store => BackupStores.OfFolder(_directory);

    /// <summary>Returns true if a replica's group needs a marker. That of a region belongs to its coordinator group.</summary>
    public static bool IsNeededBy(GroupSettings settings) => settings is { FollowMode: FollowMode.Moves, IsShard: false };

    /// <summary>
    /// Returns true if a replica without records may bootstrap. Its own marker is no obstacle, because a bootstrap is announced only after
    /// the founder has stored it.
    /// </summary>
    /// <param name="founder">The founder in the marker; null if there is no marker.</param>
    /// <param name="self">The replica's name and storage id.</param>
    public static bool Permits(string? founder, string self) => founder is null || founder == self;

    /// <summary>Returns the founder; null if there is no marker.</summary>
    /// <param name="reader">Identifies the caller, so that it gets no result that was read for another.</param>
    public string? FindFounder(string reader) => BackgroundRead<string?>.Latest(_directory, (_file, reader, nameof(Read)), Read);

    /// <summary>Creates the marker unless it exists, and returns the founder that it names.</summary>
    public string Claim(string founder) => BackgroundRead<string>.Latest(_directory, (_file, founder), () => Read() ?? Create(founder));

    /// <summary>Returns the location of the newest scheduled backup of the group, the region or their cluster; null for none.</summary>
    public string? FindNewestBackup(string reader) => BackgroundRead<string?>.Latest(_directory, (_file, reader, nameof(ListBackups)), () =>
        ListBackups(settings.Owner).Concat(ListBackups(ArchiveFolder.Cluster.Name)).OrderBy(static one => one.Time, StringComparer.Ordinal)
            .Select(one => Store.LocationOf(one.File)).LastOrDefault());

    private IEnumerable<(string File, string Time)> ListBackups(string schedule) => Store.List($"{schedule}-")
        .Select(file => (File: file, Time: file[(schedule.Length + 1)..]))
        .Where(static one => Regex.IsMatch(one.Time, @"^\d{8}T\d{6}Z\.backup$"));

    private string? Read()
    {
        try
        {
            using var reader = new StreamReader(Store.OpenRead(_file), Encoding.UTF8);
            return reader.ReadLine() ?? "";
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    private string Create(string founder)
    {
        var text = Encoding.UTF8.GetBytes(
            $"{founder}\nWhile this file exists, nodes with empty folders do not start the {RestoreTarget.Of(settings)} "
            + $"{(backupId is null ? "empty" : "from that backup")} again.\n");
        var isCreated = Store.Create(
            _file,
            overwrite: false,
            stream =>
            {
                stream.Write(text);
                return Task.CompletedTask;
            },
            CancellationToken.None).GetAwaiter().GetResult();
        return isCreated ? founder : Read() ?? throw new IOException($"{Location} was deleted while it was being read.");
    }
}
