using Akka.Smr.StateMachines;

namespace Akka.Smr.Events.Tests;

public sealed record Move(string From, string To, int Amount);

public sealed record MoneyMoved(string From, string To, int Amount, string Purpose);

/// <summary>Stores only the total amount moved, and publishes an event for each transfer.</summary>
public sealed class Bank : StateMachineActor
{
    // Long enough that about twenty events fill a chunk of the feed.
    private static readonly string Purpose = new('p', 3000);

    private long _moved;

    public Bank()
    {
        Command<Move>(move =>
        {
            Publish(new MoneyMoved(move.From, move.To, move.Amount, Purpose));
            return _moved += move.Amount;
        });
        Snapshot(() => _moved, saved => _moved = saved);
    }
}
