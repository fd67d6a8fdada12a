using System.Buffers;
using System.Text;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>A named session that moves to another group's table keeps its state.</summary>
public sealed class MovedSessionRules
{
    // There is room for two replies.
    private static readonly SessionOptions Options =
        new() { ExpireAfter = TimeSpan.FromTicks(100), MaxReplyBytes = 300, MaxExpiredNames = 4 };

    private readonly SessionTable _from = new(Options);
    private readonly SessionTable _to = new(Options);
    private long _index;

    [Fact]
    public void Executed_command_is_not_executed_again_after_the_session_moves()
    {
        Run(_from, "stays", 1);
        for (var sequence = 1; sequence <= 4; sequence++)
            Run(_from, "goes", sequence, lowWater: sequence / 4);

        _to.Import(Export(), 0);
        _from.Drop(IsMoved);

        Assert.Equal((1, 1, 0), (_from.Count, _to.Count, _from.ReplyBytes));
        Assert.Equal(SessionVerdict.Replay, _to.Recall(Command("goes", 3), out var reply));
        Assert.Equal([3], reply.ToArray());
        Assert.Equal(
            [SessionVerdict.Stale, SessionVerdict.Forgotten, SessionVerdict.Replay, SessionVerdict.Replay, SessionVerdict.Execute],
            Enumerable.Range(1, 5).Select(sequence => Run(_to, "goes", sequence)).ToList());
    }

    [Fact]
    public void Imported_session_takes_no_existing_id_and_expires_by_the_time_of_its_new_group()
    {
        Run(_from, "goes", 1);
        _to.Open(new LogIndex(1), 1000);
        _to.Import(Export(), 1000);
        Run(_from, "goes too", 1);
        _to.Import(Export(), 1000);

        var saved = new ArrayBufferWriter<byte>();
        _to.Save(saved);
        var restored = SessionTable.Load(saved.WrittenSpan, Options);
        restored.ExpireAt(1099);
        Assert.Equal(3, restored.Count);
        restored.ExpireAt(1100);
        Assert.Equal(0, restored.Count);
    }

    [Fact]
    public void Importing_an_older_copy_loses_no_replies()
    {
        Run(_from, "goes", 1);
        _to.Import(Export(), 0);
        Run(_to, "goes", 2);

        _to.Import(Export(), 0);

        Assert.Equal((SessionVerdict.Replay, SessionVerdict.Replay), (Run(_to, "goes", 1), Run(_to, "goes", 2)));
    }

    [Fact]
    public void Expired_names_are_exported_only_once()
    {
        End(_from, "a");
        var mark = _to.Import(Export(), 0);
        End(_from, "b");
        var other = new SessionTable(Options);
        other.Import(Export(mark), 0);

        Assert.Equal(SessionVerdict.Expired, Run(_to, "a", 1));
        Assert.Equal((SessionVerdict.Execute, SessionVerdict.Expired), (Run(other, "a", 1), Run(other, "b", 1)));
    }

    [Fact]
    public void Newest_expired_names_of_both_tables_are_kept_when_they_exceed_the_limit()
    {
        End(_from, "a", "b", "c", "d");
        End(_to, "w", "x", "y", "z");

        _to.Import(Export(), 0);

        Assert.Equal("cdyz", string.Concat("abcdwxyz".Where(name => _to.Recall(Command($"{name}", 1), out _) == SessionVerdict.Expired)));
    }

    [Fact]
    public void Malformed_export_is_rejected_and_changes_nothing()
    {
        Run(_from, "goes", 1);

        Assert.Throws<InvalidDataException>(() => _to.Import(Export()[..^1], 0));
        Assert.Equal(0, _to.Count);
    }

    private static bool IsMoved(ReadOnlySpan<byte> name) => name.StartsWith("goes"u8);

    private static SessionCommand Command(string name, long sequence, long lowWater = 0) =>
        new(0, Encoding.UTF8.GetBytes(name), sequence, lowWater, default);

    private ReadOnlySpan<byte> Export(UInt128 mark = default)
    {
        var bytes = new ArrayBufferWriter<byte>();
        _from.Export(IsMoved, mark, bytes);
        return bytes.WrittenSpan;
    }

    private void End(SessionTable table, params string[] names)
    {
        foreach (var name in names)
            Run(table, name, 1);
        table.ExpireAt(100);
    }

    private SessionVerdict Run(SessionTable table, string name, long sequence, long lowWater = 0)
    {
        var command = Command(name, sequence, lowWater);
        var verdict = table.Judge(command, new LogIndex(++_index), 0, out _);
        if (verdict == SessionVerdict.Execute)
            table.Record(command, new[] { (byte)sequence });
        return verdict;
    }
}
