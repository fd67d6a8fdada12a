using Akka.Smr.Model.Settings;

namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>Finds the store for a path or a URL, without accessing it.</summary>
internal static class BackupStores
{
    public static IBackupStore OfFolder(string location) => new FolderStore(ValueText.ExpandHome(location));

    /// <summary>Returns the folder of a file, and the file's name in it.</summary>
    public static (IBackupStore Store, string Name) OfFile(string location)
    {
        var file = Path.GetFullPath(ValueText.ExpandHome(location));
        return (new FolderStore(Path.GetDirectoryName(file) ?? file), Path.GetFileName(file));
    }
}
