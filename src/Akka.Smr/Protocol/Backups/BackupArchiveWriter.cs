using System.Buffers;
using System.Buffers.Binary;

namespace Akka.Smr.Protocol.Backups;

/// <summary>Writes backup format 2 to a stream that need not be seekable; see <see cref="BackupArchive"/>. It buffers one block.</summary>
internal sealed class BackupArchiveWriter(Stream destination, Guid id, CancellationToken cancellationToken)
{
    private readonly ArrayBufferWriter<byte> _pending = new();
    private long _offset;
    private BackupSection _section = new(BackupArchive.PrefixBytes, 0);

    /// <summary>True to write a segment of an archive.</summary>
    public bool IsSegment { get; init; }

    /// <summary>Appends bytes to the current section.</summary>
    public async Task Append(ReadOnlyMemory<byte> bytes)
    {
        await WritePrefix().ConfigureAwait(false);
        _section = _section with { Bytes = _section.Bytes + bytes.Length };
        while (!bytes.IsEmpty)
        {
            var taken = Math.Min(bytes.Length, BackupBlock.MaxBytes - _pending.WrittenCount);
            _pending.Write(bytes.Span[..taken]);
            bytes = bytes[taken..];
            if (_pending.WrittenCount == BackupBlock.MaxBytes)
                await WriteBlock().ConfigureAwait(false);
        }
    }

    /// <summary>Ends the current section, returns its position, and starts the next.</summary>
    public async Task<BackupSection> EndSection()
    {
        await WritePrefix().ConfigureAwait(false);
        await WriteBlock().ConfigureAwait(false);
        var ended = _section;
        _section = new BackupSection(_offset, 0);
        return ended;
    }

    /// <summary>Writes the manifest. Without it, the file is not a backup.</summary>
    public async Task<BackupInfo> Finish(BackupManifest manifest)
    {
        await Append(manifest.Encode()).ConfigureAwait(false);
        var section = await EndSection().ConfigureAwait(false);
        var trailer = new byte[BackupArchive.TrailerBytes];
        BinaryPrimitives.WriteInt64LittleEndian(trailer, section.Offset);
        BinaryPrimitives.WriteInt64LittleEndian(trailer.AsSpan(sizeof(long)), section.Bytes);
        await Write(trailer).ConfigureAwait(false);
        return manifest.Describe(id.ToString("N"), IsSegment ? BackupArchive.SegmentFormat : 2, _offset);
    }

    private ValueTask WritePrefix() => _offset > 0
        ? ValueTask.CompletedTask
        : Write((byte[])[.. IsSegment ? BackupArchive.SegmentMagic : BackupArchive.Magic, .. id.ToByteArray()]);

    private async Task WriteBlock()
    {
        if (_pending.WrittenCount == 0)
            return;
        var block = ArrayPool<byte>.Shared.Rent(BackupBlock.MaxStoredBytes);
        await Write(block.AsMemory(0, BackupBlock.Write(id, _offset, _pending.WrittenSpan, block))).ConfigureAwait(false);
        ArrayPool<byte>.Shared.Return(block);
        _pending.ResetWrittenCount();
    }

    private ValueTask Write(ReadOnlyMemory<byte> bytes)
    {
        _offset += bytes.Length;
        if (destination is not FileStream { IsAsync: false })
            return destination.WriteAsync(bytes, cancellationToken);

        // The asynchronous call would only move this write to another thread of the pool.
        destination.Write(bytes.Span);
        return ValueTask.CompletedTask;
    }
}
