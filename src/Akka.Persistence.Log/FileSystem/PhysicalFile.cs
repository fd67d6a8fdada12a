using Akka.Shared;
using Microsoft.Win32.SafeHandles;

namespace Akka.Persistence.Log.FileSystem;

/// <summary>An open file of the <see cref="PhysicalDisk"/>.</summary>
internal sealed class PhysicalFile(string path, FileMode mode, FileAccess access) : IDiskFile
{
    // On Windows, a file that another thread is renaming can be opened only if that right is shared too.
    private readonly SafeFileHandle _handle =
        File.OpenHandle(path, mode, access, access == FileAccess.Read ? FileShare.ReadWrite | FileShare.Delete : FileShare.ReadWrite);

    public long Length => RandomAccess.GetLength(_handle);

    public int Read(Span<byte> buffer, long offset)
    {
        var total = 0;
        while (total < buffer.Length && RandomAccess.Read(_handle, buffer[total..], offset + total) is > 0 and var read)
            total += read;
        return total;
    }

    public void Write(ReadOnlySpan<byte> bytes, long offset) => RandomAccess.Write(_handle, bytes, offset);

    public void Flush() => DurableFiles.FlushData(_handle, path);

    public void DropCache(long length) => PageCache.Drop(_handle, length);

    public void Dispose() => _handle.Dispose();
}
