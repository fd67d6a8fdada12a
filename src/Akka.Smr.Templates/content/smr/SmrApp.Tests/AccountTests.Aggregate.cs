using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.TestKit;
using Xunit;

namespace SmrApp.Tests;

public sealed class AccountTests
{
    /// <summary>Runs one account without a cluster. Commands, events and the state are serialized as they are in a cluster.</summary>
    [Fact]
    public void Account_cannot_be_overdrawn()
    {
        var account = AggregateTest.Of<Account>("ann").Given(new Deposited(10));

        Assert.Equal(new InsufficientFunds(10), account.When(new Withdraw(11)).RefusalValue);
        Assert.Equal([new Withdrawn(4)], account.When(new Withdraw(4)).Events);
        Assert.Equal(new Balance(6), account.State<Balance>());
    }

    /// <summary>Runs three complete nodes in virtual time, with injected faults, splits and merges. More seeds find more bugs.</summary>
    [Fact]
    public void No_money_is_lost_or_created_under_faults() =>
        SimulatedCluster.RunRegions(seeds: 2, [AggregateTest.Region<Account>("accounts")], cluster =>
        {
            for (var i = 0; i < 10; i++)
                cluster.Ask<Balance>("accounts", $"a{i}", new Deposit(100));
            cluster.Always("The total is constant", all =>
                Assert.Equal(1000, all.Query<Balance>("accounts", new GetBalance()).Values.Sum(balance => balance.Value)));

            cluster.StartNemesis();
            cluster.StartClients(3, (smr, random) => smr.Transaction()
                .Execute("accounts", $"a{random.Next(10)}", new Withdraw(30))
                .Execute("accounts", $"a{random.Next(10)}", new Deposit(30))
                .Commit());
            cluster.RunFor(TimeSpan.FromSeconds(10));
        });

    /// <summary>
    /// Fails if a change to a stored type is not safe to deploy. The first run writes Account.types beside this file: commit it. List
    /// the types of replies under <c>results</c>, because handlers do not declare them.
    /// </summary>
    [Fact]
    public void Stored_types_have_no_breaking_change() =>
        StoredTypesCheck.Of<Account>("Account.types", results: [typeof(Balance), typeof(InsufficientFunds)]);
}
