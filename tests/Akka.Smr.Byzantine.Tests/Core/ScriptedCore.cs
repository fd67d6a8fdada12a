using Akka.Smr.Byzantine.Consensus;

namespace Akka.Smr.Byzantine.Tests.Core;

/// <summary>Validator 3 of four, whose peers the test plays. It proposes only in round 9; validator 0 does in all others.</summary>
internal sealed class ScriptedCore
{
    public const int OwnRound = 9;

    private static readonly TestCommittee Committee = new(4, 3, static round => round == OwnRound ? 3 : 0, "own");

    private VoteRecord? _disk;

    public Tendermint Core { get; private set; } = new(Committee, Committee, null);

    public List<CoreEffect> Effects { get; } = [];

    public bool IsDiskStalled { get; set; }

    public IEnumerable<Message> Sent => Effects.OfType<CoreEffect.Broadcast>().Select(static effect => effect.Message);

    public Value? Decided => Effects.OfType<CoreEffect.Decide>().SingleOrDefault()?.Decision.Value;

    public static Certificate Quorum(int round, Phase phase, Value? value) =>
        new([.. Enumerable.Range(0, 3).Select(signer => TestCommittee.VoteOf(signer, round, phase, value))]);

    /// <summary>Returns the value that was sent in a phase, or null. Throws if there are two.</summary>
    public Hash? Voted(int round, Phase phase) =>
        Sent.OfType<Vote>().Distinct().SingleOrDefault(vote => vote.Round == round && vote.Phase == phase)?.Value;

    public void Restart() => Core = new Tendermint(Committee, Committee, _disk);

    public void Step(CoreInput input)
    {
        var effects = Core.Step(input);
        Effects.AddRange(effects);
        if (IsDiskStalled || effects.OfType<CoreEffect.Store>().SingleOrDefault() is not { } store)
            return;
        _disk = store.Record;
        Step(new CoreInput.Stored());
    }

    public void Receive(Message message, int from = 0) => Step(new CoreInput.Received(from, message));

    public void Propose(int round, Value value, Certificate? prevotes = null, int by = 0) =>
        Receive(new Proposal(TestCommittee.VoteOf(by, round, Phase.Propose, value), value, prevotes), by);

    public void Votes(int round, Phase phase, Value? value, params int[] signers) =>
        Array.ForEach(signers, signer => Receive(TestCommittee.VoteOf(signer, round, phase, value), signer));

    public void TimeOut(int round, Phase phase) => Step(new CoreInput.TimedOut(round, phase));

    public void Enter(int round)
    {
        Receive(new Certified(Quorum(round - 1, Phase.Precommit, null), null));
        TimeOut(round - 1, Phase.Precommit);
    }

    public void Lock(int round, Value value)
    {
        Propose(round, value);
        Votes(round, Phase.Prevote, value, 0, 1, 2);
    }
}
