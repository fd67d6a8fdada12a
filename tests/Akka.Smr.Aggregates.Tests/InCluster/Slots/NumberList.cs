using System.Collections.Immutable;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Records a number, and publishes it with enough padding to fill chunks of the feed.</summary>
internal sealed record Append(int Number);

internal sealed record GetNumbers;

internal sealed record Clear;

/// <summary>Records the numbers that it receives, and replies with their count.</summary>
internal sealed class NumberList : StateMachineActor<ImmutableList<int>>
{
    public NumberList()
        : this(canClear: false)
    {
    }

    public NumberList(bool canClear)
        : base([])
    {
        if (canClear)
            Command<Clear>(static (numbers, _) => (numbers.Clear(), 0));
        Command<Append>((numbers, append) =>
        {
            Publish($"{append.Number} {new string('.', 9000)}");
            return (numbers.Add(append.Number), numbers.Count + 1);
        });
        Query<GetNumbers>(static (numbers, _) => numbers.ToArray());
        Snapshot<int>(static numbers => numbers, [], static (numbers, number) => numbers.Add(number));
    }
}

/// <summary>Has other results than <see cref="NumberList"/>.</summary>
internal sealed class WrongNumberList : StateMachineActor<ImmutableList<int>>
{
    public WrongNumberList()
        : base([])
    {
        Command<Append>(static (numbers, _) => (numbers, -1));
        Query<GetNumbers>(static (numbers, _) => numbers.ToArray());
        Snapshot<int>(static numbers => numbers, [], static (numbers, number) => numbers.Add(number));
    }
}
