using Akka.Smr.TestKit;
using Xunit;

namespace Bank.Tests;

public sealed class LossTests
{
    [Fact]
    public void Balance_survives_the_loss_of_the_leader_and_its_disk() => SimulatedCluster.Run<Account>(seeds: 5, cluster =>
    {
        cluster.Ask<Balance>(new Deposit(10));
        var leader = cluster.Leader();
        cluster.Kill(leader);
        cluster.Ask<Balance>(new Deposit(5));
        cluster.LoseDisk(leader);
        Assert.Equal(new Balance(15), cluster.Ask<Balance>(new GetBalance()));
    });
}
