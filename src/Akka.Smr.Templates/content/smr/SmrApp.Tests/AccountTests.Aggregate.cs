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

    /// <summary>
    /// Fails if a change to a stored type is not safe to deploy. The first run writes Account.types beside this file: commit it. List
    /// the types of replies under <c>results</c>, because handlers do not declare them.
    /// </summary>
    [Fact]
    public void Stored_types_have_no_breaking_change() =>
        StoredTypesCheck.Of<Account>("Account.types", results: [typeof(Balance), typeof(InsufficientFunds)]);
}
