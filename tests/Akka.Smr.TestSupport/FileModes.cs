namespace Akka.Smr.TestSupport;

/// <summary>Inspects the permissions of files on Unix.</summary>
public static class FileModes
{
    private const UnixFileMode OfOthers = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Returns the names of the files and folders below a folder on which other users have any right.</summary>
    public static List<string> OpenToOthers(string folder) =>
    [
        .. new DirectoryInfo(folder).EnumerateFileSystemInfos("*", SearchOption.AllDirectories)
            .Where(static entry => (int)entry.UnixFileMode != -1 && (entry.UnixFileMode & OfOthers) != 0)
            .Select(static entry => entry.Name),
    ];
}
