using Akka.Smr.TestKit;
using Xunit;

namespace SmrApp.Tests;

public sealed class AccountTests
{
    /// <summary>
    /// Runs three complete nodes in virtual time with injected faults, and checks every reply against an unreplicated account.
    /// </summary>
    [Fact]
    public void No_money_is_lost_or_created_under_faults() => SimulatedCluster.Run<Account>(seeds: 4, cluster =>
    {
        cluster.StartNemesis();
        cluster.StartClients(5, random => random.Next(3) == 0 ? new Withdraw(random.Next(100)) : new Deposit(random.Next(100)));
        cluster.RunFor(TimeSpan.FromSeconds(10));
    });

    /// <summary>
    /// Fails if a change to a stored type is not safe to deploy. The first run writes Account.types beside this file: commit it. List
    /// the types of replies under <c>results</c>, because handlers do not declare them.
    /// </summary>
    [Fact]
    public void Stored_types_have_no_breaking_change() => StoredTypesCheck.Of<Account>("Account.types", results: [typeof(Balance)]);
}
