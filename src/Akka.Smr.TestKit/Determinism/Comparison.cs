using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>Gives the same commands to several copies, and holds each of them against the first.</summary>
internal sealed class Comparison(Props stateMachine, IReadOnlyList<object> messages, Config? config)
{
    private const string Twice =
        "does not do the same twice: it has a clock, chance or ids of its own. Take them from Apply.UtcNow, Apply.ClusterTime, Apply.Random and Apply.NewGuid()";

    private const string Culture =
        "depends on the culture of its thread: give CultureInfo.InvariantCulture to ToString, Parse, ToUpper and string.Format, and a StringComparison to comparisons";

    private const string Restart =
        "goes on otherwise after a restart: its Snapshot forgets a part of the state or the comparer of a collection, or it lets the order of a HashSet or Dictionary be seen";

    private const string Rollback =
        "is not as before when its state is restored: what Snapshot restores must replace the whole state, whatever it was, and share nothing with what was saved";

    private const string Process =
        "depends on the process that it runs in: on the hash codes of strings, which decide the order of ImmutableHashSet and ImmutableDictionary, or on static fields. Sort what is unordered";

    private const string Zone =
        "depends on the time zone of its node: take the time from Apply.UtcNow, and keep it as DateTimeOffset or in UTC";

    private IReadOnlyList<Command> _commands = [];
    private IReadOnlyList<Step> _expected = [];

    /// <summary>Throws for the first difference.</summary>
    public bool Run()
    {
        var first = new InMemoryStateMachine(stateMachine, config);
        _commands = [.. messages.Select(message => new Command(first.Encode(message), first.TakesAsQuery(message)))];
        _expected = [.. new Copy(first, Perturbation.None).Do(_commands)];

        // It needs a while to come up: meanwhile the others are compared.
        var order = CopySpec.Of(stateMachine, config, first, _commands);
        using var elsewhere = OtherProcess.Start(order, inOtherZone: true);
        Compare(Perturbation.None, Twice);
        Compare(Perturbation.OtherCulture, Culture);
        Compare(Perturbation.Restarts, Restart);
        Compare(Perturbation.Rollbacks, Rollback);
        if (FirstDifference(elsewhere.Steps()) is not { } difference)
            return true;

        // That one differs in more than one thing: in its time as well. Others, which differ in less, say which of them it was.
        Compare(Perturbation.None, Twice);
        using var sameZone = OtherProcess.Start(order, inOtherZone: false);
        throw Differ(difference, FirstDifference(sameZone.Steps()) is null ? Zone : Process);
    }

    private void Compare(Perturbation treatment, string reason)
    {
        if (FirstDifference(new Copy(new InMemoryStateMachine(stateMachine, config), treatment).Do(_commands)) is not { } difference)
            return;

        // By now a clock may have moved on that stood still before: then it is not the treatment.
        if (treatment != Perturbation.None)
            Compare(Perturbation.None, Twice);
        throw Differ(difference, reason);
    }

    private (int Command, Step Step)? FirstDifference(IEnumerable<Step> steps)
    {
        var command = 0;
        foreach (var step in steps)
        {
            if (step != _expected[command++])
                return (command, step);
        }

        return command == _expected.Count ? null : throw new InvalidOperationException($"A copy has ended after {command} of {_expected.Count} commands.");
    }

    private DeterminismException Differ((int Command, Step Step) difference, string reason)
    {
        var (command, step) = difference;
        var expected = _expected[command - 1];
        var isReply = step.Reply != expected.Reply;
        var what = isReply ? Difference.Between(expected.Reply, step.Reply) : Difference.Between(expected.State, step.State);
        return new DeterminismException(
            $"""
            {stateMachine.Type.Name} {reason}.
            After {messages[command - 1]}, number {command} of {messages.Count}, two copies {(isReply ? "answer differently" : "have different states")}: {what}.
            """,
            command);
    }
}
