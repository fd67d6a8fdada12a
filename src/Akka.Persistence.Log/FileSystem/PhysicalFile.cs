using Akka.Shared;
using Microsoft.Win32.SafeHandles;

namespace Akka.Persistence.Log.FileSystem;

/// <summary>An open file of the <see cref="PhysicalDisk"/>.</summary>
internal sealed class PhysicalFile : IDiskFile
{
    private readonly string _path;
    private readonly FileStream _file;
    private readonly SafeFileHandle _handle;

    public PhysicalFile(string path, FileMode mode, FileAccess access)
    {
        // On Windows, a file that another thread is renaming can be opened only if that right is shared too.
        var share = access == FileAccess.Read ? FileShare.ReadWrite | FileShare.Delete : FileShare.ReadWrite;
        _path = path;
        _file = PrivateFiles.Open(path, mode, access, share, bufferSize: 0);
        _handle = _file.SafeFileHandle;
    }

    public long Length => RandomAccess.GetLength(_handle);

    public int Read(Span<byte> buffer, long offset)
    {
        var total = 0;
        while (total < buffer.Length && RandomAccess.Read(_handle, buffer[total..], offset + total) is > 0 and var read)
            total += read;
        return total;
    }

    public void Write(ReadOnlySpan<byte> bytes, long offset) => RandomAccess.Write(_handle, bytes, offset);

    public void Flush() => DurableFiles.FlushData(_handle, _path);

    public void DropCache(long length) => PageCache.Drop(_handle, length);

    public void Dispose() => _file.Dispose();
}
