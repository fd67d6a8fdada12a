using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Backups.Stores;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// A file in the backup directory that records that a group or region was bootstrapped, or restored from one backup. It tells a total loss
/// from a first start, which empty storage cannot. Its first line names the founder.
/// </summary>
/// <remarks>
/// The calls block, so a replica makes them through <see cref="InBackground"/>. They throw <see cref="IOException"/> or
/// <see cref="UnauthorizedAccessException"/> if the directory cannot be used.
/// </remarks>
/// <param name="settings">The settings of the group, or of the region's coordinator group.</param>
/// <param name="site">The site of a group that each site runs by itself, because they may share the directory; otherwise empty.</param>
/// <param name="backupId">The backup that is to be restored; null for an empty start.</param>
internal sealed class FoundingMarker(GroupSettings settings, string site, string? backupId)
{
    private const int IdDigits = 16;

    private readonly string _directory = settings.Backup.MarkerDirectory;
    private readonly string _file = settings.Owner + (site.Length > 0 ? $"@{site}" : "") + (settings.Region.Length > 0 ? ".region" : "")
        + (backupId is null ? ".founded" : $".restored-{backupId[..Math.Min(IdDigits, backupId.Length)]}");

    public string Location => Store.LocationOf(_file);

    private IBackupStore Store => BackupStores.OfFolder(_directory);

    /// <summary>Returns true if a replica's group needs a marker. That of a region belongs to its coordinator group.</summary>
    public static bool IsNeededBy(GroupSettings settings) => settings is { Backup.MarkerDirectory.Length: > 0, IsShard: false };

    /// <summary>
    /// Returns true if a replica without records may bootstrap. Its own marker is no obstacle, because a bootstrap is announced only after
    /// the founder has stored it.
    /// </summary>
    /// <param name="founder">The founder in the marker; null if there is no marker.</param>
    /// <param name="self">The replica's name and storage id.</param>
    public static bool Permits(string? founder, string self) => founder is null || founder == self;

    /// <inheritdoc cref="BackupStores.InBackground" />
    public Task<T> InBackground<T>(ActorSystem system, Func<T> calls) => BackupStores.InBackground(system, _directory, calls);

    /// <summary>Returns the founder; null if there is no marker.</summary>
    public string? FindFounder()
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

    /// <summary>Creates the marker unless it exists, and returns the founder that it names.</summary>
    public string Claim(string founder) => FindFounder()
        ?? (Write(founder, overwrite: false) ? founder : FindFounder())
        ?? throw new IOException($"{Location} was deleted while it was being read.");

    /// <summary>Writes the marker anew, so that no rule that deletes by age removes it.</summary>
    public bool Renew(string founder) => Write(founder, overwrite: true);

    private bool Write(string founder, bool overwrite)
    {
        var text = Encoding.UTF8.GetBytes(
            $"{founder}\nWhile this file exists, nodes with empty storage do not start the {RestoreTarget.Of(settings)} "
            + $"{(backupId is null ? "empty" : "from that backup")} again.\n");
        return Store.Write(_file, text, overwrite);
    }
}
