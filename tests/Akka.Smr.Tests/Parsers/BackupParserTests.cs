using System.Security.Cryptography;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Tests.Parsers;
using Akka.Smr.Tests.Serialization;
using CsCheck;
using Xunit;
using static Akka.Smr.TestSupport.Parsers.ParserCheck;

namespace Akka.Smr.Tests.Parsers;

/// <summary>Property tests of backup files and of the messages that carry them.</summary>
public sealed class BackupParserTests
{
    private static readonly Gen<Backup> Backups =
        from snapshot in CoreValues.Snapshots
        from entries in CoreValues.EntriesAfter(snapshot.Id)
        from state in Bytes
        from times in Gen.Long.Array[2]
        let last = new LogIndex(snapshot.Id.Index.Value + entries.Length)
        select new Backup(new BackupHeader(snapshot with { Length = state.Length }, last, times[0], times[1]), state, entries);

    private static readonly Gen<BackupCursor> Cursors = Gen.Select(
        Gen.Long, Gen.Enum<BackupStage>(), Gen.Int[0, int.MaxValue], Gen.Int[0, int.MaxValue],
        static (pin, stage, item, offset) => new BackupCursor(pin, stage, item, offset));

    private static readonly Gen<RestorePart> Parts =
        Gen.Select(Natural, Natural, Gen.Bool, Bytes, static (offset, at, isLast, bytes) => new RestorePart(offset, at, isLast, bytes));

    [Fact]
    public void Backup_round_trips() => ForAll(Backups, static backup => Structure.AssertEqual(backup, Backup.Read(Seal(Content(backup)))));

    [Fact]
    public void Corrupt_backup_is_refused() => DetectsDamage(
        Backups.Select(static backup => Seal(Content(backup))), static bytes => Backup.Read(bytes), static e => e is InvalidDataException);

    [Fact]
    public void Malformed_backup_with_a_matching_checksum_is_read_or_refused() =>
        ToleratesDamage<InvalidDataException>(Backups.Select(Content), static content => Backup.Read(Seal(content)));

    [Fact]
    public void Backup_whose_snapshot_length_overflows_is_refused()
    {
        var header = new BackupHeader(Samples.Snapshot with { Length = long.MaxValue }, Samples.Snapshot.Id.Index, 0, 0);
        Assert.Throws<InvalidDataException>(() => Backup.Read(Seal(header.Encode())));
    }

    [Fact]
    public void Corrupt_header_never_starts_a_restored_log_at_or_before_the_old_one() => ToleratesDamage<InvalidDataException>(
        Backups.Select(static backup => backup.Header.Encode()),
        static bytes =>
        {
            var last = BackupHeader.Read(bytes, out _).Last.Value;
            Assert.True(RestoreIndexGap.StartIndexAfter(last) > last);
        },
        weight: 5);

    [Fact]
    public void Backup_cursor_round_trips() =>
        ForAll(Cursors, static cursor => Structure.AssertEqual(cursor, BackupCursor.TryDecode(cursor.Encode())));

    [Fact]
    public void Corrupt_backup_cursor_never_throws() =>
        NeverThrows(Cursors.Select(static cursor => cursor.Encode()), static bytes => BackupCursor.TryDecode(bytes));

    [Fact]
    public void Restore_part_round_trips() => ForAll(Parts, static part =>
    {
        Assert.True(RestorePart.TryDecode(part.Encode(), out var read));
        Structure.AssertEqual(part, read);
    });

    [Fact]
    public void Corrupt_restore_part_never_throws() =>
        NeverThrows(Parts.Select(static part => part.Encode()), static bytes => RestorePart.TryDecode(bytes, out _));

    private static byte[] Content(Backup backup) =>
        [.. backup.Header.Encode(), .. backup.State.Span, .. backup.Entries.SelectMany(CoreValues.Encode)];

    private static byte[] Seal(byte[] content) => [.. content, .. SHA256.HashData(content)];
}
