using Akka.Smr.Aggregates;
using Akka.Smr.StateMachines;

namespace SmrApp;

public sealed record Deposited(decimal Amount);

public class Savings : StateMachineActor
{
    private decimal _balance;

    public Savings()
    {
        Command<Deposit>(deposit => new Balance(_balance += deposit.Amount));
        Snapshot(() => new Balance(_balance), saved => _balance = saved.Value);
    }
}

public sealed class Loans : Savings;

public sealed class Wallet : Aggregate<Balance>
{
    public Wallet()
    {
        Command<Deposit>((_, deposit) => Persist(new Deposited(deposit.Amount)).Reply(balance => balance));
        Event<Deposited>((balance, deposited) => new Balance(balance.Value + deposited.Amount));
    }
}
