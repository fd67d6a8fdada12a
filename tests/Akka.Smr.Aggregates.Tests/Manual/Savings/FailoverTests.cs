using Akka.Smr.Aggregates.Testing;
using Akka.Smr.TestKit;
using Xunit;

namespace Savings.Tests;

public sealed class FailoverTests
{
    [Fact]
    public async Task Account_outlives_the_isolation_and_the_restart_of_its_leader()
    {
        await using var bank = await ReplicatedSystems.StartRegions([AggregateTest.Region<Account>("accounts")]);
        await bank.Ask<int>("accounts", "ann", new Deposit(10));

        var leader = await bank.Leader("accounts", "ann");
        bank.Isolate(leader);
        Assert.Equal(15, await bank.Ask<int>("accounts", "ann", new Deposit(5)));
        Assert.NotEqual(leader, await bank.Leader("accounts", "ann"));

        bank.Heal();
        await bank.Restart(leader);
        await bank.WaitUntilServing();
        Assert.Equal(15, await bank.Ask<int>("accounts", "ann", new GetBalance()));
    }
}
