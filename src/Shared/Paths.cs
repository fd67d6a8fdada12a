namespace Akka.Shared;

/// <summary>
/// Tests whether a path exists. Only "not found" means absent: a failing disk or a missing permission throws <see cref="IOException"/> or
/// <see cref="UnauthorizedAccessException"/>. .NET's own tests return false for any error, so unreadable data would pass for a first start
/// (<c>tests/HAZARDS.md</c>, 102). This file is compiled into each assembly that needs it.
/// </summary>
internal static class Paths
{
    /// <summary>Returns true for a file, a folder or a link, even if the link's target is missing.</summary>
    public static bool Exists(string? path) => AttributesOf(path) is not null;

    public static bool IsFile(string? path) => AttributesOf(path)?.HasFlag(FileAttributes.Directory) == false;

    public static bool IsFolder(string? path) => AttributesOf(path)?.HasFlag(FileAttributes.Directory) == true;

    /// <summary>Returns true for a file that has at least one byte.</summary>
    public static bool HasBytes(string path) => IsFile(path) && new FileInfo(path).Length > 0;

    private static FileAttributes? AttributesOf(string? path)
    {
        if (string.IsNullOrEmpty(path))
            return null;
        try
        {
            // FileInfo reports a missing path as -1, which saves an exception. On Windows it does so for a drive that is not ready too.
            var attributes = OperatingSystem.IsWindows() ? File.GetAttributes(path) : new FileInfo(path).Attributes;
            return (int)attributes == -1 ? null : attributes;
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
