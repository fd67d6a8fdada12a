using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Tests.Disks;

/// <summary>An open file of a <see cref="SimulatedDisk"/>.</summary>
internal sealed class SimulatedHandle(SimulatedDisk disk, SimulatedFile file, FileAccess access, Action close) : IDiskFile
{
    private bool _isClosed;

    public long Length => file.Visible.Length;

    public int Read(Span<byte> buffer, long offset)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        if (file.IsUnreadable)
            throw new SimulatedFaultException(Fault.Error);
        var rest = file.Visible.AsSpan((int)Math.Min(offset, Length));
        var count = Math.Min(rest.Length, buffer.Length);
        rest[..count].CopyTo(buffer);
        file.BytesRead += count;
        return count;
    }

    public void Write(ReadOnlySpan<byte> bytes, long offset) => disk.Write(Writable(), bytes, offset);

    public void Flush() => disk.Flush(Writable());

    public void DropCache(long length) => file.DropCache();

    public void Dispose()
    {
        if (!_isClosed)
            close();
        _isClosed = true;
    }

    private SimulatedFile Writable() =>
        _isClosed || access == FileAccess.Read ? throw new InvalidOperationException("The file is not open for writing.") : file;
}
