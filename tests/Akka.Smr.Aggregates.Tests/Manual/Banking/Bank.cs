using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.Manual.Banking;

public sealed record Move(string From, string To, int Amount);
public sealed record MoneyMoved(string From, string To, int Amount);

public sealed class Bank : StateMachineActor
{
    private int _turnover;

    public Bank()
    {
        Command<Move>(move =>
        {
            Publish(new MoneyMoved(move.From, move.To, move.Amount));
            return _turnover += move.Amount;
        });
        Snapshot(() => _turnover, saved => _turnover = saved);
    }
}
