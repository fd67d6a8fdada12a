namespace Akka.Smr.Protocol.Backups;

/// <summary>Reads records from a section of a backup. A record may span several blocks.</summary>
internal sealed class SectionReader(IEnumerable<ReadOnlyMemory<byte>> blocks, long length) : IDisposable
{
    private readonly IEnumerator<ReadOnlyMemory<byte>> _blocks = blocks.GetEnumerator();
    private ReadOnlyMemory<byte> _rest;

    /// <summary>The number of bytes that have not been read.</summary>
    public long Remaining { get; private set; } = length;

    /// <summary>
    /// Returns a prefix followed by the next bytes. Throws <see cref="InvalidDataException"/> if the section has fewer bytes left.
    /// </summary>
    public byte[] Read(int count, ReadOnlySpan<byte> prefix = default)
    {
        if (count < 0 || count > Remaining || count > Array.MaxLength - prefix.Length)
            throw BackupBlock.Corrupt($"a record has {count} bytes, but {Remaining} are left");
        var bytes = new byte[prefix.Length + count];
        prefix.CopyTo(bytes);
        for (var at = prefix.Length; at < bytes.Length;)
        {
            if (_rest.IsEmpty)
                _rest = _blocks.MoveNext() ? _blocks.Current : throw BackupBlock.Corrupt("it is truncated");
            var taken = Math.Min(_rest.Length, bytes.Length - at);
            _rest[..taken].CopyTo(bytes.AsMemory(at));
            _rest = _rest[taken..];
            at += taken;
        }

        Remaining -= count;
        return bytes;
    }

    public void Dispose() => _blocks.Dispose();
}
