using Akka.Actor;
using Akka.Smr;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Bank.Tests;

public sealed class ReleaseTests
{
    [Fact]
    public void Next_release_changes_no_result_and_can_be_rolled_back() => SimulatedCluster.Run<Account>(seeds: 2, cluster =>
    {
        var next = new SimulatedRelease(Props.Create<NextAccount>()).WithChangedType<Balance, NextBalance>();
        cluster.StartClients(3, random => new Deposit(random.Next(100)));
        cluster.RunFor(TimeSpan.FromSeconds(2));
        cluster.Deploy(next, SimulatedRestarts.UncleanOneByOne);
        cluster.RollBack();
    });
}

public sealed record NextBalance([FormerName("Value")] decimal Amount, string? Currency = null);

public sealed class NextAccount : StateMachineActor
{
    private decimal _balance;

    public NextAccount()
    {
        Command<Deposit>(deposit => new NextBalance(_balance += deposit.Amount));
        Query<GetBalance>(_ => new NextBalance(_balance));
        Snapshot(() => new NextBalance(_balance), saved => _balance = saved.Amount);
    }
}
