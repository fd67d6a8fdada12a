using System.Text;

namespace Akka.Shared;

/// <summary>
/// Creates files and folders that other users cannot access. The group keeps the rights that the umask leaves it, which Kubernetes'
/// <c>fsGroup</c> and backup agents rely on. Anything that exists keeps its mode, and on Windows the parent folder decides. This file is
/// compiled into each assembly that needs it.
/// </summary>
internal static class PrivateFiles
{
    private const UnixFileMode OfFiles = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;
    private const UnixFileMode OfFolders = OfFiles | UnixFileMode.UserExecute | UnixFileMode.GroupExecute;

#pragma warning disable RS0030 // SQLite's locks belong to the process, which may have several actor systems.
    private static readonly Lock CreatingDatabase = new();
#pragma warning restore RS0030

    /// <summary>Opens a file, which is private if the call creates it.</summary>
    public static FileStream Open(
        string path, FileMode mode, FileAccess access, FileShare share, FileOptions options = FileOptions.None, int bufferSize = 4096)
    {
        var all = new FileStreamOptions { Mode = mode, Access = access, Share = share, Options = options, BufferSize = bufferSize };
        if (mode is not (FileMode.Open or FileMode.Truncate) && !OperatingSystem.IsWindows())
            all.UnixCreateMode = OfFiles;
        return new FileStream(path, all);
    }

    /// <summary>Creates or empties a file, and opens it for writing.</summary>
    public static FileStream Create(string path) => Open(path, FileMode.Create, FileAccess.Write, FileShare.None);

    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        using var file = Create(path);
        file.Write(content);
    }

    public static void Write(string path, string text) => Write(path, Encoding.UTF8.GetBytes(text));

    /// <summary>
    /// Creates an empty file for SQLite, unless it exists. SQLite would make it readable by all, but gives its further files the mode of
    /// this one. An existing file is never opened, because closing it would release SQLite's locks.
    /// </summary>
    public static void CreateDatabase(string path)
    {
        try
        {
            lock (CreatingDatabase)
            {
                if (!Paths.Exists(path))
                    Open(path, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite).Dispose();
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // SQLite fails for the same reason, and its callers handle that error.
        }
    }

    /// <summary>Creates a folder and its missing parents. Returns its full path.</summary>
    public static string CreateFolder(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

        // .NET would apply the mode only to the last folder.
        if (Path.GetDirectoryName(full) is { } parent && !Paths.Exists(parent))
            CreateFolder(parent);
#pragma warning disable RS0030 // This is the replacement of the banned calls.
        return (OperatingSystem.IsWindows() ? Directory.CreateDirectory(full) : Directory.CreateDirectory(full, OfFolders)).FullName;
#pragma warning restore RS0030
    }
}
