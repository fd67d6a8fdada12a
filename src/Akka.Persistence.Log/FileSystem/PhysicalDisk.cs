using Akka.Shared;

namespace Akka.Persistence.Log.FileSystem;

/// <summary>The file system of this machine.</summary>
internal sealed class PhysicalDisk : IDisk
{
    // The bytes that SQLite locks: https://sqlite.org/fileformat2.html#the_lock_byte_page.
    private const long SqliteLockOffset = 1 << 30;
    private const long SqliteLockLength = 512;

    private PhysicalDisk()
    {
    }

    public static PhysicalDisk Instance { get; } = new();

    public void CreateFolder(string path) => DurableFiles.CreateFolder(path);

    public IDisposable? LockFolder(string path) => FolderLock.TryAcquire(path);

    public IDisposable? LockDatabase(string path)
    {
        var file = PrivateFiles.Open(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        try
        {
            // .NET has no range locks on macOS, and Windows refuses to replace a file that SQLite has open.
            if (OperatingSystem.IsLinux())
                file.Lock(SqliteLockOffset, SqliteLockLength);
            return file;
        }
        catch (IOException failure)
        {
            file.Dispose();
            if (failure.HResult == FolderLock.WouldBlock)
                return null;
            throw;
        }
    }

    public IReadOnlyList<string> Files(string folder) =>
        Paths.Exists(folder) ? [.. Directory.EnumerateFiles(folder).Select(static path => Path.GetFileName(path))] : [];

    public IReadOnlyList<string> Folders(string folder) => Paths.Exists(folder) ? Directory.GetDirectories(folder) : [];

    public (long Free, long Total) SpaceOf(string folder)
    {
        try
        {
            return VolumeSpace.Of(folder);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return (-1, -1);
        }
    }

    public bool IsEmpty(string path) => !Paths.HasBytes(path);

    public byte[]? Read(string path)
    {
        if (!Paths.IsFile(path))
            return null;
        using var file = Open(path, FileAccess.Read);
        var bytes = new byte[file.Length];
        return file.Read(bytes, 0) is var length && length < bytes.Length ? bytes[..length] : bytes;
    }

    public IDiskFile Open(string path, FileAccess access) => new PhysicalFile(path, FileMode.Open, access);

    public IDiskFile CreateFile(string path) => new PhysicalFile(path, FileMode.Create, FileAccess.ReadWrite);

    public void Write(string path, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body)
    {
        using var file = PrivateFiles.Create(path);
        RandomAccess.Write(file.SafeFileHandle, head, 0);
        RandomAccess.Write(file.SafeFileHandle, body, head.Length);
        DurableFiles.Flush(file);
    }

    public void Move(string from, string to) => DurableFiles.Replace(from, to);

    public void Delete(string path) => File.Delete(path);

    public void DeleteFolder(string path)
    {
        if (!Directory.EnumerateFileSystemEntries(path).Any())
            Directory.Delete(path);
    }

    public void FlushFolder(string path) => DurableFiles.FlushFolder(path);
}
