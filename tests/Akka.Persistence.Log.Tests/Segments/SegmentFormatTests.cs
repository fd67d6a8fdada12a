using System.Buffers.Binary;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Segments;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Log.Tests.Disks;
using CsCheck;
using Xunit;
using static Akka.Smr.TestSupport.Parsers.ParserCheck;

namespace Akka.Persistence.Log.Tests.Segments;

/// <summary>Pins the bytes of version 1 of the segment format, and checks its parsers.</summary>
public sealed class SegmentFormatTests
{
    private const long Salt = 0x0807060504030201;

    private static readonly Guid Journal = new("00112233-4455-6677-8899-aabbccddeeff");
    private static readonly StoredEvent Event = new(6, 638_000_000_000_000_000, "w", "ä", new StoredPayload(-4, "m", [1, 0, 2]));

    // These bytes follow docs/internals/formats.md, and must stay readable.
    private static readonly byte[] StoredManifest = Convert.FromHexString(
        "414B4B414C4F474D5F22A92E0100000000112233445566778899AABBCCDDEEFF07000000000000009A000000");

    private static readonly byte[] StoredSegment = Convert.FromHexString(
        "414B4B414C4F47530CB3B8B10100000000112233445566778899AABBCCDDEEFF"
        + "0700000000000000010203040506070850000000000000000000000000000000"
        + "0102030405060708400000005A000000130505F87B634B63"
        + "7BAC9C171700000001010000000500000000000000C3A9"
        + "6B0AE94C2B000000020100000006000000000000000000B3A69EA1DA08FCFFFFFF7700C3A4006D00010002");

    [Fact]
    public void Checksum_is_the_standard_CRC32C() => Assert.Equal(0xE3069283, Checksum.Of("123456789"u8));

    [Fact]
    public void Stored_bytes_of_version_1_are_read()
    {
        using var store = DiskWith(StoredManifest, StoredSegment).Open();

        Assert.Equal(["é"], store.Ids);
        var read = Assert.Single(store.Read("é", 1, 10, 10));
        Assert.Equal(Event, read with { Payload = read.Payload with { Bytes = Event.Payload.Bytes } });
        Assert.Equal(Event.Payload.Bytes, read.Payload.Bytes);
    }

    [Fact]
    public void Stored_summary_with_a_loss_and_a_record_of_kind_3_replaces_its_segment()
    {
        var summary = Convert.FromHexString(
            "414B4B414C4F47493E8238D20100000000112233445566778899AABBCCDDEEFF414B4B414C4F47530CB3B8B1010000000011223344556677"
            + "8899AABBCCDDEEFF07000000000000000102030405060708500000000000000000000000000000009E0000000200000058000000B87D1ECC"
            + "1B0000000301000000050000000000000002000000C3A9730000006B0AE94C2B00000002010000000600000000000000");
        using var store = DiskWith(StoredManifest, []).Contents().With("events-0000000007.summary", summary).Open();

        Assert.Equal(6, store.HighestOf("é"));
        Assert.Throws<RefusedException>(() => store.Read("é", 1, 10, 10));
        Assert.Throws<RefusedException>(() => store.HighestOf("other"));
    }

    [Fact]
    public void Written_bytes_are_those_of_version_1()
    {
        Assert.Equal(StoredSegment, SegmentOf(Records()));
        Assert.Equal(StoredManifest, new Manifest(Journal, [(7, StoredSegment.Length)]).ToBytes());
    }

    [Fact]
    public void Newer_version_or_record_kind_is_not_reported_as_corruption()
    {
        var records = Records();
        records[8] = 4;
        SimulatedDisk[] disks =
        [
            DiskWith(WithVersion2(StoredManifest, StoredManifest.Length), StoredSegment),
            DiskWith(StoredManifest, WithVersion2(StoredSegment, SegmentHeader.Bytes)),
            DiskWith(StoredManifest, SegmentOf(records)),
        ];
        foreach (var disk in disks)
        {
            var before = disk.Fingerprint();
            Assert.Contains("Reinstall the newer version", Assert.Throws<IOException>(() => disk.Open()).Message, StringComparison.Ordinal);
            Assert.Equal(before, disk.Fingerprint());
        }
    }

    [Fact]
    public void Event_record_round_trips() => ForAll(
        Gen.Select(
            Gen.Long, Gen.Long, Text, Text, Gen.Int, Text, Bytes,
            static (number, time, writer, adapter, serializer, manifest, bytes) =>
                new StoredEvent(number, time, writer, adapter, new StoredPayload(serializer, manifest, bytes))),
        static written =>
        {
            var bytes = new byte[SegmentRecord.LengthOf(written)];
            SegmentRecord.WriteEvent(bytes, 1, written);
            var read = new SegmentRecord(bytes).ReadEvent()!;
            Assert.Equal(written, read with { Payload = read.Payload with { Bytes = written.Payload.Bytes } });
            Assert.Equal(written.Payload.Bytes, read.Payload.Bytes);
        });

    [Fact]
    public void Malformed_records_in_a_batch_with_a_matching_checksum_are_read_or_refused() => ToleratesDamage(
        Gen.Const(Records()),
        static records =>
        {
            var segment = SegmentOf(records);
            var disk = DiskWith(new Manifest(Journal, [(7, segment.Length)]).ToBytes(), segment);
            using var store = new JournalFolder(disk.Folder, disk).ReadSegments();
            store.Describe();
        },
        static failure => failure is InvalidDataException or RefusedException
            || (failure is IOException && failure.Message.Contains("newer version")));

    [Fact]
    public void Malformed_manifest_with_a_matching_checksum_is_read_or_refused() => ToleratesDamage<InvalidDataException>(
        Gen.Const(StoredManifest[FileHeader.Bytes..]),
        static entries =>
        {
            byte[] manifest = [.. new byte[FileHeader.Bytes], .. entries];
            FileHeader.Write(manifest, "AKKALOGM"u8, Journal);
            var disk = DiskWith(manifest, StoredSegment);
            new JournalFolder(disk.Folder, disk).ReadSegments().Dispose();
        });

    private static byte[] Records()
    {
        var (stream, stored) = (new byte[SegmentRecord.LengthOf("é")], new byte[SegmentRecord.LengthOf(Event)]);
        SegmentRecord.WriteStream(stream, 1, deleted: 5, "é");
        SegmentRecord.WriteEvent(stored, 1, Event);
        return [.. stream, .. stored];
    }

    private static byte[] SegmentOf(byte[] records)
    {
        byte[] batch = [.. new byte[Batch.HeaderBytes], .. records];
        Batch.WriteHeader(batch, Salt, SegmentHeader.Bytes);
        return [.. new SegmentHeader(Journal, 7, Salt, Capacity: 80).ToBytes(), .. batch];
    }

    private static byte[] WithVersion2(byte[] file, int covered)
    {
        byte[] changed = [.. file];
        changed[12] = 2;
        BinaryPrimitives.WriteUInt32LittleEndian(changed.AsSpan(8), Checksum.Of(changed.AsSpan(12..covered)));
        return changed;
    }

    private static SimulatedDisk DiskWith(byte[] manifest, byte[] segment) => SimulatedDisk.With(
        (JournalFolder.DatabaseName, FormatMarker.ToBytes()), (Stores.Manifest, manifest), (Stores.SegmentName(7), segment));
}
