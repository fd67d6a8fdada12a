using System.Buffers;
using Akka.Smr.Raft.Sessions;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>The rules of <c>tests/spec/order.qnt</c>, and the formats that carry them.</summary>
public sealed class SenderOrderRules
{
    private static readonly SessionOptions Options = new() { MaxSessions = 2, ExpireAfter = TimeSpan.FromTicks(100) };

    private SessionTable _table = new(Options);

    [Fact]
    public void Command_is_early_until_its_predecessor_has_run_but_other_lanes_and_senders_do_not_wait()
    {
        Assert.Equal(OrderVerdict.InOrder, Apply(Stamp(3) with { Lane = 1 }));
        Assert.Equal(OrderVerdict.InOrder, Apply(Stamp(3) with { Sender = 8 }));
        Assert.Equal(OrderVerdict.Early, Apply(Stamp(2, after: 1)));
        Assert.Equal(OrderVerdict.InOrder, Apply(Stamp(1)));
        Assert.Equal(OrderVerdict.InOrder, Apply(Stamp(2, after: 1)));
    }

    [Fact]
    public void Abandoned_command_never_runs_after_a_later_one()
    {
        Apply(Stamp(2));
        Restart();
        Assert.Equal(OrderVerdict.Passed, Apply(Stamp(1)));
    }

    [Fact]
    public void Lanes_are_pruned_only_below_the_floor()
    {
        for (var number = 10; number < 1000; number++)
        {
            Apply(Stamp(number) with { Lane = (uint)number, Floor = number - 5 });
            Assert.Equal(OrderVerdict.Passed, Apply(Stamp(number - 1) with { Lane = (uint)number }));
        }

        Assert.InRange(Restart().Length, 0, 200);
        Assert.Equal(OrderVerdict.Passed, Apply(Stamp(9) with { Lane = 10 }));
    }

    [Theory]
    [InlineData(100, 32)]
    [InlineData(0, 1024)]
    public void Forgotten_sender_must_stamp_its_commands_again(long idleTicks, int otherSenders)
    {
        Apply(Stamp(2));
        for (var other = 0; other < otherSenders; other++)
            Apply(Stamp(1) with { Sender = 100 + other });
        _table.ExpireAt(idleTicks);
        Restart();

        Assert.Equal(OrderVerdict.Early, Apply(Stamp(1)));
        Assert.Equal(OrderVerdict.InOrder, Apply(Stamp(3) with { Lane = 1, Epoch = _table.Senders.EpochOf(7) }));
        Assert.Equal(OrderVerdict.Early, Apply(Stamp(1)));
        Assert.Equal(0, _table.Senders.EpochOf(100));
    }

    [Fact]
    public void Table_keeps_the_released_format_until_a_stamped_command_has_run()
    {
        Apply(default);
        Apply(Stamp(2, after: 1));
        Assert.Equal(3, Restart()[0]);

        Apply(Stamp(1));
        var saved = Restart();
        Assert.Equal(4, saved[0]);
        Assert.Equal(saved, Restart());
        Assert.All(saved, (_, length) => Assert.Throws<InvalidDataException>(() => SessionTable.Load(saved.AsSpan(0, length), Options)));
    }

    [Fact]
    public void Stamped_command_has_a_fixed_format_and_no_truncated_header_is_accepted()
    {
        var order = new OrderStamp(Sender: -2, Lane: 5, Number: 300, After: 299, Floor: 290, Epoch: 3);
        var bytes = new SessionCommand(0, "s"u8.ToArray(), 9, 7, "b"u8.ToArray()) { Order = order }.Encode();

        Assert.Equal("02FEFFFFFFFFFFFFFF05AC02010A03000902017362", Convert.ToHexString(bytes));
        Assert.True(SessionCommand.TryDecode(bytes, out var read));
        Assert.Equal(bytes, read.Encode());
        Assert.All(bytes[..^1], (b, length) => Assert.False(SessionCommand.TryDecode(bytes.AsMemory(0, length), out _)));
    }

    private static OrderStamp Stamp(long number, long after = 0) => new(Sender: 7, Lane: 0, number, after, Floor: 0, Epoch: 0);

    private OrderVerdict Apply(OrderStamp stamp)
    {
        var verdict = _table.Senders.Judge(stamp);
        if (verdict == OrderVerdict.InOrder)
            _table.Senders.Advance(stamp, clusterTimeTicks: 0);
        return verdict;
    }

    private byte[] Restart()
    {
        var saved = new ArrayBufferWriter<byte>();
        _table.Save(saved);
        _table = SessionTable.Load(saved.WrittenSpan, Options);
        return saved.WrittenSpan.ToArray();
    }
}
