using System.Text;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.StateMachines;

/// <summary>Applies the stamped commands of one sender, which uses several sessions.</summary>
public sealed class SenderOrderTests : MachineTest
{
    private readonly Spy _spy = new();
    private readonly Replica _replica;

    public SenderOrderTests() => _replica = StartLedger(_spy);

    [Fact]
    public void Command_that_overtakes_the_first_of_its_session_is_out_of_order_instead_of_expired()
    {
        Assert.Equal(ReplyKind.OutOfOrder, Apply("s", 2, number: 2, after: 1));
        Assert.Equal(ReplyKind.Done, Apply("s", 1, number: 1));
        Assert.Equal(ReplyKind.Done, Apply("s", 2, number: 2, after: 1));
        Assert.Equal(ReplyKind.Done, Apply("s", 1, number: 1));
        Assert.Equal(2, _spy.Commands);
    }

    [Fact]
    public void Command_whose_proxy_session_has_expired_keeps_its_place_for_a_retry_in_another()
    {
        Assert.Equal(ReplyKind.SessionExpired, Apply("", 5, number: 1));
        Assert.Equal(ReplyKind.OutOfOrder, Apply("s", 1, number: 2, after: 1));
        Assert.Equal(ReplyKind.Done, Apply("new", 1, number: 1));
    }

    [Fact]
    public void Command_in_an_unknown_session_of_its_caller_does_not_hold_back_later_ones()
    {
        Assert.Equal(ReplyKind.SessionExpired, Apply("gone", 5, number: 1));
        Assert.Equal(ReplyKind.Done, Apply("s", 1, number: 2, after: 1));
        Assert.Equal(ReplyKind.SessionExpired, Apply("gone", 5, number: 1));
    }

    [Fact]
    public void Late_command_does_not_run_after_a_later_one_even_when_its_sender_is_forgotten()
    {
        Apply("s", 1, number: 2);
        Assert.Equal(ReplyKind.StaleSequence, Apply("late", 1, number: 1));
        for (var other = 100; other < 132; other++)
            Apply("s", 1, number: 1, sender: other);
        Script.ClusterTime += TimeSpan.FromDays(1);
        Assert.Equal(ReplyKind.OutOfOrder, Apply("late", 1, number: 1));
        Assert.Equal(1, _spy.Commands);
    }

    private ReplyKind Apply(string session, long sequence, long number, long after = 0, long sender = 7)
    {
        var body = UserPayload.Encode(Sys.Serialization, new Add("a", 1));
        var order = new OrderStamp(sender, Lane: 0, number, after, Floor: 0, Epoch: 0);
        var id = session.Length == 0 ? 99 : 0;
        var command = new SessionCommand(id, Encoding.UTF8.GetBytes(session), sequence, 0, body) { Order = order };
        return _replica.Apply(Script.Write(EntryKind.SessionCommand, command.Encode()))[0].Kind;
    }
}
