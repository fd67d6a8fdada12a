namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>Reads one version of an object in ranges, which grow while the reads are sequential. It holds no connection.</summary>
internal sealed class ObjectReadStream(StoredObject stored) : Stream
{
    private byte[] _buffer = [];
    private ReadOnlyMemory<byte> _range = stored.Start;
    private long _start;

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length => stored.Length;

    public override long Position { get; set; }

    private long End => _start + _range.Length;

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer)
    {
        if (Position >= Length || buffer.IsEmpty)
            return 0;
        if (Position < _start || Position >= End)
            Fetch();
        var taken = (int)Math.Min(buffer.Length, End - Position);
        _range.Span.Slice((int)(Position - _start), taken).CopyTo(buffer);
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
        var wanted = Math.Clamp(Position == End ? 4 * _range.Length : 0, StoredObject.MinRangeBytes, StoredObject.MaxRangeBytes);
        var count = (int)Math.Min(wanted, Length - Position);
        (_start, _range, _buffer) = (Position, default, _buffer.Length < count ? new byte[count] : _buffer);
        stored.Read(_start, _buffer.AsMemory(0, count));
        _range = _buffer.AsMemory(0, count);
    }
}
