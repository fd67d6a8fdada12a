using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Bank.Tests;

public sealed class AccountTests
{
    [Fact]
    public void No_deposit_is_lost_or_applied_twice() => SimulatedCluster.Run<Account>(seeds: 5, cluster =>
    {
        cluster.StartNemesis();
        cluster.StartClients(5, random => random.Next(4) == 0 ? new GetBalance() : new Deposit(random.Next(100)));
        cluster.RunFor(TimeSpan.FromSeconds(10));
    });

    [Fact]
    public void Account_is_deterministic() =>
        DeterminismCheck.Of<Account>(new Deposit(10), new Deposit(0.5m), new GetBalance());
}

public sealed record Deposit(decimal Amount);
public sealed record GetBalance;
public sealed record Balance(decimal Value);

public sealed class Account : StateMachineActor
{
    private decimal _balance;

    public Account()
    {
        Command<Deposit>(deposit => new Balance(_balance += deposit.Amount));
        Query<GetBalance>(_ => new Balance(_balance));
        Snapshot(() => new Balance(_balance), saved => _balance = saved.Value);
    }
}
