using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas.Requests;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests for how long a leader waits to learn whether its members can run a command. An explorer checks the decisions.</summary>
public sealed class AdmissionRulesTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(200);

    private readonly SupportAnswer[] _answers = new SupportAnswer[1];

    [Fact]
    public void Starting_member_is_asked_repeatedly_but_awaited_again_only_after_a_pause()
    {
        Assert.Equal((true, true), Check(Timeout));

        _answers[0] = _answers[0].Postponed();

        Assert.Equal((false, false), Check(Timeout));
        Assert.All(Enumerable.Range(2, 20), round => Assert.Equal((false, true), Check(round * Timeout)));
        Assert.Equal((true, true), Check(100 * Timeout));
    }

    [Fact]
    public void Objection_does_not_withdraw_a_missing_property() =>
        Assert.Equal(["Wish"], default(SupportAnswer).Received("", ["Wish"]).Received("Book is not handled here.", []).Missing);

    [Fact]
    public void Wait_for_a_quorum_is_not_repeated_until_one_has_answered() => Assert.Equal(
        [true, true, false, false, false, true], Waits((0, true), (1, true), (2, true), (3, true), (4, false), (5, true)));

    [Fact]
    public void New_command_waits_for_a_quorum_long_after_an_earlier_wait_has_expired() =>
        Assert.Equal([true, false, true, true, false], Waits((0, true), (2, true), (100, true), (101, true), (102, true)));

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    public void Leaving_objector_is_overruled_only_by_a_quorum_and_after_all_answers(bool hasQuorum, bool isOtherAwaited, bool isAdmitted)
    {
        var facts = new AdmissionFacts(Timeout, Timeout, RestartTime: TimeSpan.FromMinutes(1), _ => hasQuorum);
        MemberFacts[] members =
        [
            new(new SupportAnswer { Objection = "no handler" }, HasContact: true, IsLostLeader: false),
            new(new SupportAnswer { AwaitedUntil = isOtherAwaited ? 2 * Timeout : null }, HasContact: true, IsLostLeader: false),
        ];

        var verdict = AdmissionRules.DecideObjected(facts, members, [TakeoverOffer.IsLeaving, TakeoverOffer.Unknown], isOverdue: false);

        Assert.Equal(isAdmitted ? AdmissionStep.Admit : AdmissionStep.Wait, verdict.Step);
    }

    private static List<bool> Waits(params (int Round, bool LacksQuorum)[] checks)
    {
        var wait = default(QuorumWait);
        List<bool> waits = [];
        foreach (var (round, lacksQuorum) in checks)
        {
            waits.Add(lacksQuorum && wait.IsOpen(round * Timeout, limit: 2 * Timeout));
            wait = wait.Checked(lacksQuorum, round * Timeout, limit: 2 * Timeout);
        }

        return waits;
    }

    private (bool IsAwaited, bool IsAsked) Check(TimeSpan now)
    {
        var facts = new AdmissionFacts(now, Timeout, RestartTime: TimeSpan.FromMinutes(1), static _ => true);
        var verdict = AdmissionRules.Decide(facts, [new MemberFacts(_answers[0], HasContact: true, IsLostLeader: false)], _answers);
        return (verdict.Step == AdmissionStep.Wait, verdict.ToAsk != 0);
    }
}
