using System.Buffers.Binary;
using Akka.Persistence.Log.Snapshots;
using Akka.Persistence.Log.Storage;
using CsCheck;
using Xunit;
using static Akka.Smr.TestSupport.Parsers.ParserCheck;

namespace Akka.Persistence.Log.Tests;

/// <summary>Property tests of the files that the plugin parses itself.</summary>
public sealed class FileParserTests
{
    private static readonly Gen<StoredSnapshot> Snapshots = Gen.Select(
        Text, Gen.Long, Gen.Long, Gen.Int, Text, Bytes,
        static (id, number, time, serializer, manifest, bytes) => new StoredSnapshot(id, number, time, new(serializer, manifest, bytes)));

    // The header of a log with pages of 512 bytes, without its checksum.
    private static readonly byte[] LogHeader = Convert.FromHexString("377F0683002DE21800000200000000000102030405060708");

    [Fact]
    public void Snapshot_file_round_trips() => ForAll(Snapshots, static saved =>
    {
        var read = StoredSnapshot.Read("x", FileOf(saved));
        Assert.Equal(saved, read with { Payload = read.Payload with { Bytes = saved.Payload.Bytes } });
        Assert.Equal(saved.Payload.Bytes, read.Payload.Bytes);
    });

    [Fact]
    public void Corrupt_snapshot_file_is_reported_as_corrupt_or_as_a_newer_format() => DetectsDamage(
        Snapshots.Select(FileOf),
        static file => StoredSnapshot.Read("x", file),
        static failure => failure is InvalidDataException || (failure is IOException && failure.Message.Contains("newer version")));

    [Fact]
    public void Malformed_wal_header_with_a_matching_checksum_never_throws() => NeverThrows(Gen.Const(LogHeader), static header =>
    {
        var log = new byte[2000];
        header.AsSpan(0, Math.Min(header.Length, 24)).CopyTo(log);
        var (first, second) = (0u, 0u);
        for (var at = 0; at < 24; at += 8)
        {
            first += BinaryPrimitives.ReadUInt32BigEndian(log.AsSpan(at)) + second;
            second += BinaryPrimitives.ReadUInt32BigEndian(log.AsSpan(at + 4)) + first;
        }

        BinaryPrimitives.WriteUInt64BigEndian(log.AsSpan(24), ((ulong)first << 32) | second);
        var damage = WriteAheadLog.FindCorruption(log);
        Assert.True(damage is null || !log.AsSpan().StartsWith(LogHeader), damage);
    });

    private static byte[] FileOf(StoredSnapshot snapshot) => [.. snapshot.Head(), .. snapshot.Payload.Bytes];
}
