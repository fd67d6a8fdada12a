using Akka.Smr.StateMachines;

namespace SmrApp;

public sealed record Deposit(decimal Amount);
public sealed record Withdraw(decimal Amount);
public sealed record GetBalance;
public sealed record Balance(decimal Value);

/// <summary>
/// One account, replicated on every node. Each replica receives the same commands in the same order, so handlers must be deterministic: no
/// clocks, no random numbers, no I/O. <c>Apply</c> provides replicated time and random numbers.
/// </summary>
public sealed class Account : StateMachineActor
{
    private decimal _balance;

    public Account()
    {
        Command<Deposit>(deposit => new Balance(_balance += deposit.Amount));
        Command<Withdraw>(withdraw => withdraw.Amount <= _balance
            ? new Balance(_balance -= withdraw.Amount)
            : Fail($"There are only {_balance} in the account."));
        Query<GetBalance>(_ => new Balance(_balance));
        Snapshot(() => new Balance(_balance), saved => _balance = saved.Value);
    }
}
