using System.Security.Cryptography;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Tests.Serialization;
using Xunit;

namespace Akka.Smr.Tests.Backups;

/// <summary>Tests reading and verifying backup files of both formats.</summary>
[Trait("Category", "Slow")]
public sealed class BackupFormatTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-backup-");

    private string BackupPath => Path.Combine(_folder.FullName, "group.backup");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Records_that_span_blocks_are_read_back_in_bounded_pieces(int format)
    {
        var content = new Content(stateBytes: (2 * BackupBlock.MaxBytes) + 1, payloadBytes: 400_000);
        await File.WriteAllBytesAsync(BackupPath, format == 1 ? content.Format1() : await content.Format2());

        var backup = BackupFile.Open(BackupPath, "any name");

        Assert.Equal([BackupBlock.MaxBytes, BackupBlock.MaxBytes, 1], backup.SnapshotPieces().Select(piece => piece.Length));
        Assert.True(content.State.AsSpan().SequenceEqual([.. backup.SnapshotPieces().SelectMany(piece => piece.ToArray())]));
        Assert.Equal(content.Entries.Select(entry => entry.Hash), backup.Entries().Select(entry => entry.Hash));
        Assert.Equal(format == 1 ? [] : [content.Events.Chunk], backup.EventChunks().Select(filled => filled.Chunk));
        var info = SmrBackups.Verify(BackupPath);
        Assert.Equal((format, content.Header.Last.Value), (info.Format, info.Groups[0].Index));
        Assert.Equal(new FileInfo(BackupPath).Length, info.FileBytes);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Verify_detects_every_changed_byte_and_every_truncation(int format)
    {
        var content = new Content(stateBytes: 20, payloadBytes: 5);
        var valid = format == 1 ? content.Format1() : await content.Format2();

        for (var at = 0; at < valid.Length; at++)
        {
            var changed = valid.ToArray();
            changed[at] ^= (byte)(1 << (at % 8));
            foreach (var bytes in new[] { changed, valid[..at] })
            {
                File.WriteAllBytes(BackupPath, bytes);
                Assert.Throws<InvalidDataException>(() => SmrBackups.Verify(BackupPath));
            }
        }
    }

    [Fact]
    public async Task Verify_detects_a_log_or_snapshot_that_does_not_match_the_header()
    {
        var content = new Content(stateBytes: 20, payloadBytes: 5);
        foreach (var (header, cause) in new[]
        {
            (content.Header with { Last = content.Header.Last.Next }, "its log ends at index"),
            (content.Header with { Snapshot = content.Header.Snapshot with { Digest = 1 } }, "does not match the digest"),
        })
        {
            await File.WriteAllBytesAsync(BackupPath, await content.Format2(header: header));
            var failure = Assert.Throws<InvalidDataException>(() => SmrBackups.Verify(BackupPath));
            Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Backup_of_a_region_opens_only_under_the_name_of_one_of_its_shards()
    {
        await File.WriteAllBytesAsync(BackupPath, await new Content(stateBytes: 20, payloadBytes: 5).Format2(region: "orders"));

        Assert.True(BackupFile.Open(BackupPath, "orders.1").IsOfRegion);
        var failure = Assert.Throws<InvalidDataException>(() => BackupFile.Open(BackupPath, "orders"));
        Assert.Contains("akka.smr.regions.orders.restore-from", failure.Message, StringComparison.Ordinal);
    }

    private sealed class Content
    {
        public Content(int stateBytes, int payloadBytes)
        {
            State = [.. Enumerable.Range(0, stateBytes).Select(at => (byte)(at % 251))];
            var snapshot = Samples.Snapshot with { Length = stateBytes, Digest = SnapshotDigest.Of(State) };
            Entries = [.. Enumerable.Range(1, 4).Select(number => new Entry(
                snapshot.Id with { Index = new LogIndex(snapshot.Id.Index.Value + number) },
                EntryKind.Command, 0, 0, new byte[payloadBytes]))];
            Header = new BackupHeader(snapshot, Entries[^1].Index, 0, 0);
        }

        public byte[] State { get; }

        public Entry[] Entries { get; }

        public BackupHeader Header { get; }

        public FilledChunk Events { get; } = FeedState.Empty.Open.Add([1, 2, 3], 4, 5).Close();

        public byte[] Format1()
        {
            byte[] bytes = [.. Header.Encode(), .. State, .. Log()];
            return [.. bytes, .. SHA256.HashData(bytes)];
        }

        public async Task<byte[]> Format2(string? region = null, BackupHeader? header = null)
        {
            using var stream = new MemoryStream();
            var writer = new BackupArchiveWriter(stream, Guid.AllBitsSet, CancellationToken.None);
            var group = new ManifestGroup(
                "orders.1", (header ?? Header).Encode(), 1, true, 1,
                await Section(State), await Section(Log()), await Section(BackupChunk.Encode(Events)));
            await writer.Finish(new BackupManifest(0, region, [], [group with { FirstChunk = 1, Chunks = 1 }]));
            return stream.ToArray();

            async Task<BackupSection> Section(byte[] bytes)
            {
                await writer.Append(bytes);
                return await writer.EndSection();
            }
        }

        private byte[] Log()
        {
            var (bytes, at) = (new byte[Entries.Sum(entry => entry.Size)], 0);
            foreach (var entry in Entries)
                at += EntryCodec.Write(entry, bytes.AsSpan(at));
            return bytes;
        }
    }
}
