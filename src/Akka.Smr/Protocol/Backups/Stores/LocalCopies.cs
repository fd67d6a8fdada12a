using Akka.Shared;

namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>
/// A temporary file for the objects that a restore reads more than once. It is only a cache: without a usable temporary folder, beyond half
/// of its free space, and after disposal, the objects are read from their store. Thread-safe.
/// </summary>
internal sealed class LocalCopies : IDisposable
{
    // A larger segment has whole states, of which a node may need only a few.
    private const int MaxObjectBytes = 64 << 20;

    private readonly Lazy<(FileStream? Stream, long Capacity)> _file = new(Create);
    private long _reserved;

    /// <summary>Returns the offset for an object; null if there is no room.</summary>
    public long? Reserve(long length) =>
        length <= MaxObjectBytes && Interlocked.Add(ref _reserved, length) is var end && end <= _file.Value.Capacity ? end - length : null;

    public bool TryWrite(long offset, ReadOnlyMemory<byte> bytes) => Try(file =>
    {
        RandomAccess.Write(file.SafeFileHandle, bytes.Span, offset);
        return true;
    });

    public bool TryRead(long offset, Memory<byte> buffer) =>
        Try(file => RandomAccess.Read(file.SafeFileHandle, buffer.Span, offset) == buffer.Length);

    public void Dispose()
    {
        if (_file.IsValueCreated)
            _file.Value.Stream?.Dispose();
    }

    private static (FileStream?, long) Create()
    {
        try
        {
            var (capacity, path) = (VolumeSpace.Of(Path.GetTempPath()).Free / 2, Path.GetTempFileName());
            var file = PrivateFiles.Open(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete, bufferSize: 0);

            // A process that dies must leave no data behind.
            File.Delete(path);
            return (file, capacity);
        }
        catch (Exception unusable) when (unusable is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return (null, 0);
        }
    }

    private bool Try(Func<FileStream, bool> access)
    {
        try
        {
            return _file.Value.Stream is { } file && access(file);
        }
        catch (Exception unusable) when (unusable is IOException or ObjectDisposedException)
        {
            return false;
        }
    }
}
