using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Clients;
using Akka.Smr.Extensibility;
using Akka.Smr.TestKit.StateMachines;
using Akka.Smr.Values.Losses;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>Runs the same commands on several copies of a state machine and compares each copy with the first.</summary>
internal sealed class Comparison(Props stateMachine, IReadOnlyList<object> messages, Config? config)
{
    private const string NotRepeatable =
        "gives different results in two runs: it uses its own clock, random numbers or ids. "
        + "Get them from Apply.UtcNow, Apply.ClusterTime, Apply.Random and Apply.NewGuid()";

    private const string Culture =
        "depends on the culture of its thread: pass CultureInfo.InvariantCulture to ToString, Parse, ToUpper and string.Format, and a "
        + "StringComparison to comparisons";

    private const string Restart =
        "behaves differently after a restart: its Snapshot omits part of the state or the comparer of a collection, or it exposes the "
        + "order of a HashSet or Dictionary";

    private const string Rollback =
        "does not return to its earlier state after a restore: the restore function of Snapshot must replace the whole state and share no "
        + "objects with the saved state";

    private const string Process =
        "depends on the process that it runs in: on the hash codes of strings, which decide the order of ImmutableHashSet and "
        + "ImmutableDictionary, or on static fields. Sort unordered collections";

    private const string Zone =
        "depends on the time zone of its node: take the time from Apply.UtcNow, and keep it as DateTimeOffset or in UTC";

    private readonly List<Step> _expected = [];
    private IReadOnlyList<Command> _commands = [];

    // The first serialization loss. A difference in behavior that it causes is reported with it.
    private (int Command, string Message)? _loss;

    /// <summary>Throws for the first difference.</summary>
    public bool Run()
    {
        var first = new InMemoryStateMachine(stateMachine, config, checksAllMessages: true);
        var limit = TestSizeLimit.OfStateMachine(first.System.Settings.Config, stateMachine.Type);
        _commands = [.. messages.Select(message => new Command(first.Encode(message), first.IsQuery(message)))];
        foreach (var step in new PerturbedCopy(first, Perturbation.None).Execute(_commands))
        {
            var sent = messages[_expected.Count];
            var isSent = RequestEncoder.TryEncodeForTest(first.System, sent, sent.GetType(), out var bytes, out var error);
            var loss = MessageCheck.FindLoss(first.System.Serialization, sent)?.Message ?? (isSent ? first.FindLoss() : error);
            _expected.Add(step);
            if (limit.Judge(sent.GetType().ToString(), bytes.Length) is { } size)
                throw new DeterminismException($"A cluster rejects number {_expected.Count} of {messages.Count}. {size}", _expected.Count);
            _loss ??= loss is null ? null : (_expected.Count, loss);
        }

        // The other process takes a while to start, so compare the in-process copies in the meantime.
        var spec = CopySpec.Of(stateMachine, config, first, _commands);
        using var otherProcess = OtherProcess.Start(spec, inOtherZone: true);
        Compare(Perturbation.None, NotRepeatable);
        Compare(Perturbation.OtherCulture, Culture);
        Compare(Perturbation.Restarts, Restart);
        if (_loss is var (command, message))
            throw new DeterminismException(
                $"{stateMachine.Type.Name} loses data in serialization, after {messages[command - 1]}, number {command} of "
                + $"{messages.Count}.\n{message}",
                command);
        Compare(Perturbation.Rollbacks, Rollback);
        if (FirstDifference(otherProcess.Steps()) is not { } difference)
            return true;

        // That copy differs in several respects, including the time at which it ran. Copies that differ in fewer respects isolate the
        // cause.
        Compare(Perturbation.None, NotRepeatable);
        using var sameZone = OtherProcess.Start(spec, inOtherZone: false);
        throw DifferenceError(difference, FirstDifference(sameZone.Steps()) is null ? Zone : Process);
    }

    private void Compare(Perturbation perturbation, string reason)
    {
        if (FirstDifference(
            new PerturbedCopy(new InMemoryStateMachine(stateMachine, config), perturbation).Execute(_commands)) is not { } difference)
            return;

        // A coarse clock may have ticked by now. In that case the perturbation is not the cause.
        if (perturbation != Perturbation.None)
            Compare(Perturbation.None, NotRepeatable);
        throw DifferenceError(difference, reason);
    }

    private (int Command, Step Step)? FirstDifference(IEnumerable<Step> steps)
    {
        var command = 0;
        foreach (var step in steps)
        {
            if (step != _expected[command++])
                return (command, step);
        }

        return command == _expected.Count
            ? null
            : throw new InvalidOperationException($"A copy of the state machine stopped after {command} of {_expected.Count} commands.");
    }

    private DeterminismException DifferenceError((int Command, Step Step) difference, string reason)
    {
        var (command, step) = difference;
        var expected = _expected[command - 1];
        var isReply = step.Reply != expected.Reply;
        var what = isReply ? Difference.Between(expected.Reply, step.Reply) : Difference.Between(expected.State, step.State);
        return new DeterminismException(
            $"""
            {stateMachine.Type.Name} {reason}.
            After {messages[command - 1]}, number {command} of {messages.Count}, two copies {(isReply ? "answer differently" : "have different states")}: {what}.
            """ + (_loss is null ? "" : $"\n{_loss.Value.Message}"),
            command);
    }
}
