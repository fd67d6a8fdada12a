using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests for how long a leader waits to learn whether its members can run a command.</summary>
public sealed class SupportAnswerTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(200);
    private static readonly CommandSupportResponse Confirmation = new(default, default, 1, "");

    private readonly SupportAnswer _answer = new();

    [Fact]
    public void Starting_member_is_asked_repeatedly_but_awaited_again_only_after_a_pause()
    {
        Assert.Equal((true, true), Check(Timeout));

        _answer.Record(Confirmation with { IsStarting = true });

        Assert.Equal((false, false), Check(Timeout));
        Assert.All(Enumerable.Range(2, 20), round => Assert.Equal((false, true), Check(round * Timeout)));
        Assert.Equal((true, true), Check(100 * Timeout));
    }

    [Fact]
    public void Objection_does_not_withdraw_a_missing_property()
    {
        _answer.Record(Confirmation with { Missing = ["Wish"] });
        _answer.Record(Confirmation with { Objection = "Book is not handled here." });

        Assert.Equal(["Wish"], _answer.Missing);
    }

    [Fact]
    public void Wait_for_a_quorum_is_not_repeated_until_one_has_answered()
    {
        var table = new CommandSupportTable(Timeout);
        bool[] lacksQuorum = [true, true, true, true, false, true];

        var waits = lacksQuorum.Select((lacks, round) => table.UpdateQuorumWait(lacks, round * Timeout, limit: 2 * Timeout)).ToList();

        Assert.Equal([true, true, false, false, false, true], waits);
    }

    [Fact]
    public void New_command_waits_for_a_quorum_long_after_an_earlier_wait_has_expired()
    {
        var table = new CommandSupportTable(Timeout);
        int[] rounds = [0, 2, 100, 101, 102];

        var waits = rounds.Select(round => table.UpdateQuorumWait(isLacking: true, round * Timeout, limit: 2 * Timeout)).ToList();

        Assert.Equal([true, false, true, true, false], waits);
    }

    private (bool IsAwaited, bool IsAsked) Check(TimeSpan now) =>
        (_answer.UpdateWait(isSilent: false, now, Timeout), _answer.TryStartQuestion(now, Timeout));
}
