using Akka.Smr.StateMachines;

namespace Akka.Smr.TestKit.Tests.Clusters;

public sealed record Deposit(decimal Amount);

public sealed record Withdraw(decimal Amount);

public sealed record GetBalance;

public sealed record Balance(decimal Value);

/// <summary>The account from the documentation, extended to refuse overdrafts.</summary>
public sealed class Account : StateMachineActor
{
    private decimal _balance;

    public Account()
    {
        Command<Deposit>(deposit => new Balance(_balance += deposit.Amount));
        Command<Withdraw>(withdraw =>
        {
            _balance -= withdraw.Amount;
            return _balance < 0 ? throw new InvalidOperationException("There is not so much.") : new Balance(_balance);
        });
        Query<GetBalance>(_ => new Balance(_balance));
        Snapshot(() => new Balance(_balance), saved => _balance = saved.Value);
    }
}

/// <summary>Counts its deposits but omits the count from its snapshot.</summary>
public sealed class ForgetfulAccount : StateMachineActor
{
    private decimal _balance;
    private int _deposits;

    public ForgetfulAccount()
    {
        Command<Deposit>(deposit =>
        {
            _balance += deposit.Amount;
            return ++_deposits;
        });
        Snapshot(() => new Balance(_balance), saved => _balance = saved.Value);
    }
}

/// <summary>Replies to each deposit with a random GUID, which differs between replicas.</summary>
public sealed class RandomAccount : StateMachineActor<decimal>
{
    public RandomAccount()
        : base(0)
    {
        Command<Deposit>((balance, deposit) => (balance + deposit.Amount, Guid.NewGuid()));
        Snapshot(balance => balance, saved => saved);
    }
}
