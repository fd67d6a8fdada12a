using System.Buffers;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>A command whose reply was redacted keeps its outcome, and is not executed again.</summary>
[Hazard(108)]
public sealed class RedactedReplyRules
{
    private static readonly SessionOptions Options = new() { MaxReplyBytes = 5000 };

    private readonly SessionTable _table = new(Options);

    [Fact]
    public void Redacted_replies_are_replaced_or_evicted_and_keep_their_outcomes_in_a_snapshot()
    {
        for (byte sequence = 1; sequence <= 4; sequence++)
            Run(sequence, hasFailed: sequence == 3);

        _table.Redact(
            static _ => true,
            static reply => reply.Span[0] switch { 1 => reply, 4 => new byte[] { 8, 9 }, _ => ReadOnlyMemory<byte>.Empty });

        var saved = new ArrayBufferWriter<byte>();
        _table.Save(saved);
        Assert.All([_table, SessionTable.Load(saved.WrittenSpan, Options)], static table =>
        {
            Assert.Equal(["Replay 01", "Forgotten ", "FailureForgotten ", "Replay 0809"], Recall(table, 4));
            Assert.Equal((2 * RecordedReply.OverheadBytes) + 3, table.ReplyBytes);
        });
    }

    [Fact]
    public void Longer_replacements_stay_within_the_limit()
    {
        Run(1);
        Run(2);

        _table.Redact(static _ => true, static _ => new byte[3000]);

        Assert.Equal(RecordedReply.OverheadBytes + 3000, _table.ReplyBytes);
        Assert.Equal(["Forgotten "], Recall(_table, 1));
    }

    private static SessionCommand Command(long sequence) => new(0, "a"u8.ToArray(), sequence, 0, default);

    private static List<string> Recall(SessionTable table, int count) =>
        [.. Enumerable.Range(1, count).Select(i => $"{table.Recall(Command(i), out var reply)} {Convert.ToHexString(reply.Span)}")];

    private void Run(byte sequence, bool hasFailed = false)
    {
        Assert.Equal(SessionVerdict.Execute, _table.Judge(Command(sequence), new LogIndex(sequence), 0, out _));
        _table.Record(Command(sequence), new[] { sequence }, hasFailed);
    }
}
