namespace Akka.Persistence.Log.FileSystem;

/// <summary>An open file of an <see cref="IDisk"/>.</summary>
internal interface IDiskFile : IDisposable
{
    long Length { get; }

    /// <summary>Fills the buffer, and returns the number of bytes read. That number is smaller only at the end of the file.</summary>
    int Read(Span<byte> buffer, long offset);

    void Write(ReadOnlySpan<byte> bytes, long offset);

    /// <summary>Makes the file's data and length durable. After a failure, a second call proves nothing about earlier writes.</summary>
    void Flush();

    /// <summary>Makes the next read of the file's first bytes go to the disk, where the system allows it. 0 means all bytes.</summary>
    void DropCache(long length);
}
