namespace Akka.Smr.Aggregates.Tests.Backups;

/// <summary>A temporary folder for backups.</summary>
internal sealed class BackupFolder : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-backups-");

    public string Path => _folder.FullName.Replace('\\', '/');

    /// <summary>The path of a backup in the folder.</summary>
    public string File => $"{Path}/one.backup";

    /// <summary>Returns the settings that restore regions from <see cref="File"/>.</summary>
    public string Restore(params string[] regions) =>
        string.Join('\n', regions.Select(region => $"akka.smr.regions.{region}.restore-from = \"{File}\""));

    public void Dispose() => _folder.Delete(recursive: true);
}
