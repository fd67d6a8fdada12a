using System.Buffers.Binary;
using System.Security.Cryptography;
using Akka.Smr.Protocol.Backups.Stores;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// Reads the manifest and the sections of a backup in either format. It keeps no file open between calls, and throws
/// <see cref="InvalidDataException"/> for invalid data.
/// </summary>
/// <remarks>
/// Format 2 is the magic number, the backup's id, the sections of each group, the manifest as the last section, and the manifest's offset
/// and length (int64 each). A section is a sequence of <see cref="BackupBlock"/>. For format 1, see <see cref="BackupHeader"/>.
/// </remarks>
internal sealed class BackupArchive
{
    /// <summary>The format of a segment of an archive. Only its magic number differs from 2, so that version 1.1.0 refuses it.</summary>
    public const int SegmentFormat = 3;

    public const int PrefixBytes = 8 + 16;
    public const int TrailerBytes = 2 * sizeof(long);

    private const int MaxManifestBytes = 64 << 20;

    private readonly Func<Stream> _open;
    private readonly Guid _id;
    private readonly long _length;
    private bool _isHashChecked;

    public BackupArchive(Func<Stream> open)
    {
        _open = open;
        using var file = open();
        _length = file.Length;
        var start = new byte[Math.Min(PrefixBytes, _length)];
        BackupBlock.Fill(file, start);
        Format = start.AsSpan().StartsWith(Magic) ? 2 : start.AsSpan().StartsWith(SegmentMagic) ? SegmentFormat : 1;
        if (Format == 1)
        {
            Manifest = ManifestOfFormat1(file);
            _id = new Guid(Tail(file, SHA256.HashSizeInBytes).AsSpan(0, 16));
            return;
        }

        if (_length < PrefixBytes + TrailerBytes)
            throw BackupBlock.Corrupt("it is truncated");
        _id = new Guid(start.AsSpan(Magic.Length));
        var trailer = Tail(file, TrailerBytes);
        var section = new BackupSection(
            BinaryPrimitives.ReadInt64LittleEndian(trailer), BinaryPrimitives.ReadInt64LittleEndian(trailer.AsSpan(sizeof(long))));
        if (section.Offset < PrefixBytes || section.Offset >= _length || section.Bytes is < 1 or > MaxManifestBytes)
            throw BackupBlock.Corrupt("it has no manifest at its end, so it is probably truncated");
        using var manifest = Read(section);
        Manifest = BackupManifest.Decode(manifest.Read((int)section.Bytes));
    }

    /// <summary>The magic number of format 2.</summary>
    public static ReadOnlySpan<byte> Magic => "SMRBACK2"u8;

    public static ReadOnlySpan<byte> SegmentMagic => "SMRBACK3"u8;

    public int Format { get; }

    /// <summary>The manifest. For format 1, it is derived from the header.</summary>
    public BackupManifest Manifest { get; private set; }

    /// <summary>See <see cref="BackupInfo.Id"/>.</summary>
    public string Id => _id.ToString("N");

    public BackupInfo Describe() => Manifest.Describe(Id, Format, _length);

    /// <summary>Opens a path or URL. A URL makes this and all reads wait for the network.</summary>
    public static BackupArchive Open(string location)
    {
        var (store, name) = BackupStores.OfFile(location);
        return new BackupArchive(store.Fetch(name, copies: null));
    }

    /// <summary>Returns a group of the backup of a region or cluster, or the only group of any other backup, whatever its name.</summary>
    public BackupFile Group(string name) => new(
        this,
        Manifest.Region is null ? Manifest.Groups[0] : Manifest.Groups.FirstOrDefault(group => group.Name == name)
            ?? throw new InvalidDataException(
                $"The file has no group \"{name}\". It holds {Manifest.ListContents()}. "
                + (Manifest.PlanOf(name) is not null
                    ? $"Restore that region with akka.smr.regions.{name}.restore-from."
                    : "Name a backup that holds the group. To start it empty, set its own restore-from to \"\".")));

    public SectionReader Read(BackupSection section) => new(Blocks(section), section.Bytes);

    /// <summary>Returns a call that reads a section later, and does not keep the manifest in memory.</summary>
    public Func<SectionReader> ReaderOf(BackupSection section)
    {
        var bare = (BackupArchive)MemberwiseClone();
        bare.Manifest = new BackupManifest(UtcTicks: 0, Region: null, Plan: [], Groups: []);
        return () => bare.Read(section);
    }

    /// <summary>Returns the verified content of a section, in pieces of at most <see cref="BackupBlock.MaxBytes"/>.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Blocks(BackupSection section)
    {
        using var file = _open();
        if (section.Offset < 0 || section.Offset > _length || section.Bytes < 0)
            throw BackupBlock.Corrupt("its manifest refers to data outside the file");
        if (Format == 1)
            CheckHashOfFormat1(file);
        file.Position = section.Offset;
        for (var left = section.Bytes; left > 0;)
        {
            var block = Format == 1 ? Next(file, left) : BackupBlock.Read(_id, file);
            left -= block.Length;
            yield return left >= 0 ? block : throw BackupBlock.Corrupt("a section is longer than its manifest states");
        }
    }

    /// <summary>Checks the hash that covers a whole file of format 1, unless that was done before.</summary>
    private void CheckHashOfFormat1(Stream file)
    {
        if (_isHashChecked)
            return;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (var left = _length - SHA256.HashSizeInBytes; left > 0; left -= BackupBlock.MaxBytes)
            hash.AppendData(Next(file, left));
        if (!hash.GetHashAndReset().AsSpan().SequenceEqual(Tail(file, SHA256.HashSizeInBytes)))
            throw BackupBlock.Corrupt("it is truncated, or its checksum does not match");
        _isHashChecked = true;
    }

    private static BackupManifest ManifestOfFormat1(Stream file)
    {
        file.Position = 0;
        var start = Next(file, Math.Min(BackupHeader.MaxBytes, file.Length));
        var header = BackupHeader.Read(start, out var at);
        var (state, end) = (header.Snapshot.Length, file.Length - SHA256.HashSizeInBytes);
        if (end - at < state)
            throw BackupBlock.Corrupt("it is truncated");
        var group = new ManifestGroup(
            "", start[..at], Term: 0, IsConfirmed: false, LastEvent: 0,
            new BackupSection(at, state), new BackupSection(at + state, end - at - state), new BackupSection(end, 0));
        return new BackupManifest(header.UtcTicks, null, [], [group]);
    }

    private static byte[] Next(Stream file, long left)
    {
        var bytes = new byte[Math.Min(left, BackupBlock.MaxBytes)];
        BackupBlock.Fill(file, bytes);
        return bytes;
    }

    private static byte[] Tail(Stream file, int count)
    {
        file.Position = file.Length - count;
        return Next(file, count);
    }
}
