namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>Uploads an object of unknown length, and buffers one part. Only <see cref="Complete"/> makes the object visible.</summary>
internal sealed class ObjectUploadStream(ObjectRequests requests, CancellationToken cancellation) : Stream
{
    // S3 takes 10,000 parts. Unless they must be equal, their size doubles after every thousand, so an object may have 2.4 TiB.
    private const int MaxParts = 10_000;
    private const int FirstPartBytes = 8 << 20;
    private const int PartsPerSize = 1000;
    private const int MaxDoublings = 6;

    private readonly List<string> _parts = [];
    private byte[] _buffer = [];
    private int _count;
    private long _length;
    private string? _upload;
    private int? _equalPartBytes;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => _length;

    public override long Position
    {
        get => _length;
        set => throw new NotSupportedException();
    }

    private int PartBytes => _equalPartBytes ?? (FirstPartBytes << Math.Min(_parts.Count / PartsPerSize, MaxDoublings));

    /// <summary>Creates the object. Returns false if it exists and must not be overwritten. A call that fails may be repeated.</summary>
    public async Task<bool> Complete(bool overwrite)
    {
        if (_upload is not null && _count > 0)
            await PutPart().ConfigureAwait(false);
        try
        {
            await requests.Send(
                (client, token) => _upload is null
                    ? client.Put(requests.Key, Buffered(), overwrite, token)
                    : client.CompleteUpload(requests.Key, _upload, _parts, overwrite, token),
                _buffer.Length, cancellation).ConfigureAwait(false);
            _upload = null;
            return true;
        }
        catch (ObjectChangedException) when (!overwrite)
        {
            return false;
        }
    }

    public async Task AbortIfUnfinished()
    {
        try
        {
            if (_upload is { } upload)
                await requests.Send((client, token) => client.AbortUpload(requests.Key, upload, token), 0, default).ConfigureAwait(false);
        }
        catch (IOException)
        {
            // The caller needs the first failure. The parts are invisible, and DeleteUnfinished removes them.
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_length == 0)
        {
            _equalPartBytes = await requests.Send(static (client, _) => Task.FromResult(client.EqualPartBytes), 0, cancellation)
                .ConfigureAwait(false);
        }

        while (!buffer.IsEmpty)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_count == PartBytes)
                await PutPart().ConfigureAwait(false);
            var taken = Math.Min(buffer.Length, PartBytes - _count);
            if (_buffer.Length < _count + taken)
                Array.Resize(ref _buffer, Math.Min(2 * (_count + taken), PartBytes));
            buffer[..taken].CopyTo(_buffer.AsMemory(_count));
            (_count, _length) = (_count + taken, _length + taken);
            buffer = buffer[taken..];
        }
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Write(byte[] buffer, int offset, int count) =>
        WriteAsync(buffer, offset, count, cancellation).GetAwaiter().GetResult();

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private MemoryStream Buffered() => new(_buffer, 0, _count, writable: false);

    private async Task PutPart()
    {
        if (_parts.Count == MaxParts && _equalPartBytes is { } size)
        {
            throw new IOException(
                $"Cannot write \"{requests.Key}\": it exceeds {MaxParts} parts of {size >> 20} MiB. Set a larger part-mib in the URL.");
        }

        _upload ??= await requests.Send((client, token) => client.BeginUpload(requests.Key, token), 0, cancellation).ConfigureAwait(false);
        _parts.Add(await requests
            .Send((client, token) => client.PutPart(requests.Key, _upload, _parts.Count + 1, Buffered(), token), _count, cancellation)
            .ConfigureAwait(false));
        _count = 0;
    }
}
