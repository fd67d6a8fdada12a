using Akka.Actor;
using Akka.Smr.Product.Simulation.Machines;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>Appends a number and publishes it. The reply is its position. The padding fills the chunks of the feed.</summary>
internal sealed record AppendNumber(int Number, string Padding = "");

internal sealed record ReadNumbers;

internal sealed record SavedNumbers(int[] Numbers);

/// <summary>Keeps a list of numbers.</summary>
internal sealed class ProbeMachine : StateMachineActor
{
    private List<int> _numbers = [];

    public ProbeMachine(bool isChanged)
    {
        Command<AppendNumber>(append =>
        {
            // Only some results change. The receipt of the first command after a pause arrives together with its commit.
            _numbers.Add(isChanged && append.Number % 7 == 0 ? -append.Number : append.Number);
            Publish(append with { Number = _numbers[^1] });
            return _numbers.Count;
        });
        Query<ReadNumbers>(_ => _numbers.ToArray());
        Snapshot(() => new SavedNumbers([.. _numbers]), saved => _numbers = [.. saved.Numbers]);
    }

    public static Props Of(ProbeBuild build) =>
        build == ProbeBuild.FailingUpgrade ? Props.Create<NextVersion>() : Props.Create<ProbeMachine>(build == ProbeBuild.ChangedHandler);

    [StateMachineVersion(2)]
    private sealed class NextVersion : StateMachineActor
    {
        public NextVersion()
        {
            Command<AppendNumber>(static _ => 0);
            Query<ReadNumbers>(static _ => Array.Empty<int>());
            Snapshot(static () => new SavedNumbers([]), static _ => { });
            Upgrade<SavedNumbers>(Of(ProbeBuild.Correct), static _ => throw new InvalidOperationException("This upgrade has a bug."));
        }
    }
}
