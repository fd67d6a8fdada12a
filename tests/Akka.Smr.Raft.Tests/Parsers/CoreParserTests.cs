using System.Buffers;
using System.Buffers.Binary;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using CsCheck;
using Xunit;
using static Akka.Smr.TestSupport.Parsers.ParserCheck;

namespace Akka.Smr.Raft.Tests.Parsers;

/// <summary>Property tests of the core's binary formats.</summary>
public sealed class CoreParserTests
{
    // Small enough that replies are evicted and names expire.
    private static readonly SessionOptions Limits = new() { MaxSessions = 3, MaxReplyBytes = 400, WindowCommands = 8 };

    private static readonly Gen<Entry> Entries =
        Gen.Select(CoreValues.Entries, Gen.Bool, static (entry, isStripped) => isStripped ? entry.Stripped() : entry);

    private static readonly Gen<SessionCommand> Commands = Gen.Select(
        Gen.Long, Bytes, Gen.Long, Gen.Long, Bytes, static (id, name, sequence, low, body) =>
            new SessionCommand(id, name, sequence, low, body));

    private static readonly Gen<SessionTable> Tables = Gen.Select(
            Gen.Byte[0, 4], Gen.Long[1, 8], Gen.Long[0, 2], Bytes,
            static (name, sequence, low, body) => new SessionCommand(0, new[] { name }, low + sequence, low, body))
        .Array[0, 12].Select(static commands => TableAfter(Limits, commands));

    [Fact]
    public void Entry_round_trips() => ForAll(Entries, static entry =>
    {
        var read = EntryCodec.TryRead(CoreValues.Encode(entry), out var consumed)!;
        Assert.Equal(
            (entry.Id, entry.Kind, entry.ClusterTimeTicks, entry.UtcTicks, entry.Hash, entry.IsStripped, entry.Size),
            (read.Id, read.Kind, read.ClusterTimeTicks, read.UtcTicks, read.Hash, read.IsStripped, consumed));
        Assert.Equal(entry.Payload.ToArray(), read.Payload.ToArray());
    });

    [Fact]
    public void Damaged_entry_is_never_read_as_a_full_entry() => DetectsDamage(
        CoreValues.Entries.Select(CoreValues.Encode),
        static bytes =>
        {
            // A witness's entry has no payload to verify its hash against.
            if (EntryCodec.TryRead(bytes, out var consumed) is not { IsStripped: false } || consumed != bytes.Length)
                throw new InvalidDataException();
        },
        static failure => failure is InvalidDataException);

    [Fact]
    public void Configuration_round_trips() => ForAll(CoreValues.Configurations, static written =>
    {
        var read = ConfigurationCodec.TryDecode(ConfigurationCodec.Encode(written))!;
        Assert.Equal(written.Members.ToArray(), read.Members.ToArray());
        Assert.Equal(written.Intent?.Members, read.Intent?.Members);
        Assert.Equal(
            (written.Lease, written.Sessions, written.Intent?.Lease, written.Intent?.Sessions),
            (read.Lease, read.Sessions, read.Intent?.Lease, read.Intent?.Sessions));
    });

    [Fact]
    public void Damaged_configuration_never_throws() =>
        NeverThrows(CoreValues.Configurations.Select(ConfigurationCodec.Encode), static bytes => ConfigurationCodec.TryDecode(bytes));

    [Fact]
    public void Session_command_round_trips() => ForAll(Commands, static command =>
    {
        Assert.True(SessionCommand.TryDecode(command.Encode(), out var read));
        Assert.Equal(command, read with { Name = command.Name, Body = command.Body });
        Assert.Equal(command.Name.ToArray(), read.Name.ToArray());
        Assert.Equal(command.Body.ToArray(), read.Body.ToArray());
    });

    [Fact]
    public void Damaged_session_command_never_throws() =>
        NeverThrows(Commands.Select(static command => command.Encode()), static bytes => SessionCommand.TryDecode(bytes, out _));

    [Fact]
    public void Session_table_round_trips() => ForAll(Tables, static table =>
    {
        var read = SessionTable.Load(Save(table), Limits);
        Assert.Equal((table.Count, table.ReplyBytes), (read.Count, read.ReplyBytes));
        Assert.Equal(Save(table), Save(read));
    });

    [Theory]
    [InlineData(400)]
    [InlineData(1)]
    public void Damaged_session_table_is_loaded_or_refused(int maxReplyBytes) => ToleratesDamage<InvalidDataException>(
        Tables.Select(Save), bytes => SessionTable.Load(bytes, Limits with { MaxReplyBytes = maxReplyBytes }), weight: 3);

    [Fact]
    public void Damaged_session_export_is_imported_or_refused() => ToleratesDamage<InvalidDataException>(
        Tables.Select(Save), static bytes => new SessionTable(Limits with { MaxReplyBytes = 1 }).Import(bytes, 0), weight: 3);

    [Fact]
    public void Session_table_with_a_name_twice_is_refused()
    {
        var bytes = Save(TableAfter(Limits, new(0, new byte[] { 0xAA }, 1, 0, default), new(0, new byte[] { 0xBB }, 1, 0, default)));
        "AA"u8.CopyTo(bytes.AsSpan(bytes.AsSpan().IndexOf("BB"u8)));
        Assert.Throws<InvalidDataException>(() => SessionTable.Load(bytes, Limits));
    }

    [Fact]
    public void Reply_far_above_the_low_water_mark_is_refused()
    {
        var bytes = Save(TableAfter(Limits, new SessionCommand(0, new byte[] { 1 }, 1, 0, default)));

        // The reply's sequence number precedes its ending, its length and the count of expired names.
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(bytes.Length - 25), 1L << 40);
        Assert.Throws<InvalidDataException>(() => SessionTable.Load(bytes, Limits));
    }

    private static SessionTable TableAfter(SessionOptions limits, params SessionCommand[] commands)
    {
        var table = new SessionTable(limits);
        var index = LogIndex.Zero;
        foreach (var command in commands)
        {
            index = index.Next;
            if (table.Judge(command, index, index.Value, out _) == SessionVerdict.Execute)
                table.Record(command, command.Body, hasFailed: command.Body.Length % 3 == 1);
        }

        return table;
    }

    private static byte[] Save(SessionTable table)
    {
        var bytes = new ArrayBufferWriter<byte>();
        table.Save(bytes);
        return bytes.WrittenSpan.ToArray();
    }
}
