using Akka.Smr.Aggregates.Testing;
using Xunit;

namespace SmrApp.Tests;

public sealed class AccountTests
{
    /// <summary>Runs one account without a cluster. Commands, events and the state are serialized as they are in a cluster.</summary>
    [Fact]
    public void Account_cannot_be_overdrawn()
    {
        var account = AggregateTest.Of<Account>("ann").Given(new Deposited(10));

        Assert.NotNull(account.When(new Withdraw(11)).Refusal);
        Assert.Equal([new Withdrawn(4)], account.When(new Withdraw(4)).Events);
        Assert.Equal(new Balance(6), account.State<Balance>());
    }
}
