namespace Akka.Persistence.Log.FileSystem;

/// <summary>Operations on whole files that may be lost.</summary>
internal static class DiskExtensions
{
    /// <summary>Reads a file, or returns null if it is missing or its medium is unreadable.</summary>
    public static byte[]? TryRead(this IDisk disk, string path, bool dropsCache = false)
    {
        try
        {
            if (dropsCache)
            {
                using var file = disk.Open(path, FileAccess.Read);
                file.DropCache(0);
            }

            return disk.Read(path);
        }
        catch (IOException failure) when (DiskErrors.IsLost(failure))
        {
            return null;
        }
    }

    /// <summary>Writes a redundant file without a flush. Its reader must tolerate that it is missing, partial or outdated.</summary>
    public static void WriteUnflushed(this IDisk disk, string path, ReadOnlySpan<byte> content)
    {
        using var file = disk.CreateFile(path);
        file.Write(content, 0);
    }
}
