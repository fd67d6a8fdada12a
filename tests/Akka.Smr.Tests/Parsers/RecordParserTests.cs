using System.Runtime.Serialization;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Raft.Tests.Parsers;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Tests.Serialization;
using CsCheck;
using Xunit;
using static Akka.Smr.TestSupport.Parsers.ParserCheck;

namespace Akka.Smr.Tests.Parsers;

/// <summary>
/// Property tests of protobuf fields, journal records and their storage envelope. <see cref="SmrSerializerTests"/> covers the messages.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RecordParserTests
{
    private static readonly Gen<(ulong Number, ulong Fixed, string Text, byte[] Inner)> Fields =
        Gen.Select(Gen.ULong, Gen.ULong, Text, Gen.Byte.Array[0, 300]);

    private static readonly Gen<StoredRecord> Records =
        from id in CoreValues.EntryIds
        from entries in CoreValues.EntriesAfter(id)
        from snapshot in CoreValues.Snapshots.Null(0.5)
        from groupId in CoreValues.Groups
        from members in CoreValues.Identities.Array[2]
        from numbers in Natural.Array[3]
        from isTruncated in Gen.Bool
        let state = new HardState(id.Term, members[0])
        let record = new StorageRecord(numbers[0], state, snapshot, isTruncated ? id.Index.Next : (LogIndex?)null, entries)
        select new StoredRecord(groupId, members[1], numbers[1], numbers[2], state, record);

    private static readonly Gen<ISmrMessage> Stored = Gen.OneOf<ISmrMessage>(
        Records.Select(static ISmrMessage (record) => JournalRecord.Of(record)),
        Gen.Select(Text, CoreValues.Identities, static ISmrMessage (name, self) => StorageIdentity.Of(name, self)),
        Gen.Select(Gen.Long, Natural, static ISmrMessage (storage, number) => HighWaterMark.Of(new StorageId(storage), number)),
        Bytes.Select(static ISmrMessage (bytes) => new SnapshotPiece(bytes)),
        Gen.OneOf([.. Samples.All.Where(static sample => sample is MarkList or SnapshotManifest or SnapshotList).Cast<ISmrMessage>()]));

    [Fact]
    public void Protobuf_fields_round_trip() => ForAll(Fields, static fields => Structure.AssertEqual(fields, ReadFields(Write(fields))));

    [Fact]
    public void Corrupt_protobuf_fields_are_read_or_refused() =>
        ToleratesDamage<SerializationException>(Fields.Select(static fields => Write(fields)), static bytes => ReadFields(bytes));

    [Fact]
    public void Journal_record_round_trips() => ForAll(
        Records, static record =>
            Structure.AssertEqual(record, ((JournalRecord)StorageEnvelope.Read(JournalRecord.ToStore(record))).Read()));

    [Fact]
    public void Storage_envelope_round_trips() =>
        ForAll(Stored, static message => Structure.AssertEqual(message, StorageEnvelope.Read(StorageEnvelope.Write(message))));

    [Fact]
    public void Corrupt_storage_envelope_is_read_or_refused() => ToleratesDamage<SerializationException>(
        Stored.Select(StorageEnvelope.Write), static bytes => (StorageEnvelope.Read(bytes) as JournalRecord)?.Read());

    [Fact]
    public void Corrupt_journal_record_is_refused() => DetectsDamage(
        Records.Select(JournalRecord.ToStore),
        static bytes =>
            _ = (StorageEnvelope.Read(bytes) as JournalRecord ?? throw new SerializationException("It has another form.")).Read(),
        static failure => failure is SerializationException);

    [Fact]
    public void Malformed_record_with_a_matching_checksum_is_read_or_refused() => ToleratesDamage<SerializationException>(
        Stored.Where(static message => message is ChecksummedPayload).Select(static message => BodyOf((ChecksummedPayload)message)),
        static body =>
        {
            var writer = new ProtoWriter(body.Length + 16);
            writer.Bytes(1, body);
            writer.Fixed64(2, SnapshotDigest.Of(body));
            var bytes = writer.ToArray();
            Action[] readers =
                [() => new JournalRecord(bytes).Read(), () => new StorageIdentity(bytes).Read(), () => new HighWaterMark(bytes).Read()];
            Assert.All(readers.Select(Record.Exception), static failure =>
                Assert.True(failure is null or SerializationException, $"{failure}"));
        });

    private static byte[] BodyOf(ChecksummedPayload message)
    {
        var reader = new ProtoReader(message.Bytes);
        reader.Next();
        return reader.Bytes().ToArray();
    }

    private static byte[] Write((ulong Number, ulong Fixed, string Text, byte[] Inner) fields)
    {
        var writer = new ProtoWriter(8);
        writer.UInt64(1, fields.Number);
        writer.Fixed64(2, fields.Fixed);
        writer.String(3000, fields.Text);
        var start = writer.Begin(4);
        writer.Bytes(1, fields.Inner);
        writer.End(start);
        return writer.ToArray();
    }

    private static (ulong, ulong, string, byte[]) ReadFields(byte[] bytes)
    {
        (ulong Number, ulong Fixed, string Text, byte[] Inner) fields = (0, 0, "", []);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 1)
                fields.Number = reader.UInt64();
            else if (reader.Field == 2)
                fields.Fixed = reader.Fixed64();
            else if (reader.Field == 3000)
                fields.Text = reader.String();
            else if (reader.Field == 4 && reader.Message() is var inner && inner.Next())
                fields.Inner = inner.Bytes().ToArray();
        }

        return fields;
    }
}
