using System.Text;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Passes a request's body on to its route. It enforces the route's limit, and keeps only the start, for the audit log.</summary>
internal sealed class RequestBody(Stream source, long? declaredBytes, int maxBytes) : Stream
{
    private const int KeptBytes = 2048;

    private readonly byte[] _start = new byte[KeptBytes];
    private long _read;

    /// <summary>The start of the part that the route has read.</summary>
    public string Start => Encoding.UTF8.GetString(_start, 0, (int)Math.Min(_read, KeptBytes));

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => _read;
        set => throw new NotSupportedException();
    }

    /// <exception cref="BadRequestException">The body is longer than the limit.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (declaredBytes > maxBytes)
            throw TooLarge($"{declaredBytes} bytes");
        var count = await source.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        if (_read < KeptBytes)
            buffer[..(int)Math.Min(count, KeptBytes - _read)].CopyTo(_start.AsMemory((int)_read));
        _read += count;
        return _read <= maxBytes ? count : throw TooLarge($"at least {_read} bytes");
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    private BadRequestException TooLarge(string size) => new(
        $"The body has {size}, and the limit of this route is {maxBytes >> 20} MiB. Send less in one request.",
        StatusCodes.Status413PayloadTooLarge);
}
