namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>Reads one version of an object in ranges, which grow while the reads are sequential. It holds no connection.</summary>
internal sealed class ObjectReadStream(ObjectRequests requests) : Stream
{
    private const int MinRangeBytes = 64 << 10;
    private const int MaxRangeBytes = 4 << 20;
    private const int Attempts = 3;

    private readonly (long Length, string ETag) _object = requests.Wait((client, token) => client.Describe(requests.Key, token));
    private byte[] _buffer = [];
    private long _start;
    private int _count;

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length => _object.Length;

    public override long Position { get; set; }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer)
    {
        if (Position >= Length || buffer.IsEmpty)
            return 0;
        if (Position < _start || Position >= _start + _count)
            Fetch();
        var taken = (int)Math.Min(buffer.Length, _start + _count - Position);
        _buffer.AsSpan((int)(Position - _start), taken).CopyTo(buffer);
        Position += taken;
        return taken;
    }

    public override long Seek(long offset, SeekOrigin origin) =>
        Position = offset + (origin == SeekOrigin.Begin ? 0 : origin == SeekOrigin.Current ? Position : Length);

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    private void Fetch()
    {
        var wanted = Math.Clamp(Position == _start + _count ? 4 * _count : 0, MinRangeBytes, MaxRangeBytes);
        var count = (int)Math.Min(wanted, Length - Position);
        (_start, _count, _buffer) = (Position, 0, _buffer.Length < count ? new byte[count] : _buffer);
        requests.Wait((client, token) => Fill(client, _buffer.AsMemory(0, count), token), count);
        _count = count;
    }

    private async Task Fill(IObjectClient client, Memory<byte> range, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await client.Read(requests.Key, _object.ETag, _start, range, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (IOException) when (attempt < Attempts)
            {
                // Not every SDK retries a response that ends in its body, and a failure would restart a whole restore.
            }
        }
    }
}
