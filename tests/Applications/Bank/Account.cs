using Akka.Smr.StateMachines;

namespace Bank;

/// <summary>The state machine that <c>hocon/group-in-hocon.conf</c> names.</summary>
public sealed class Account : StateMachineActor
{
    private decimal _balance;

    /// <summary>Creates an account with a zero balance.</summary>
    public Account()
    {
        Command<Deposit>(deposit => new Balance(_balance += deposit.Amount));
        Query<GetBalance>(_ => new Balance(_balance));
        Snapshot(() => new AccountState(_balance), saved => _balance = saved.Balance);
    }
}
