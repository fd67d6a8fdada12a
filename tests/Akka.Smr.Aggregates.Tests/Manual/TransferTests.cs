using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Manual.Banking;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual;

public sealed class TransferTests
{
    [Fact]
    public async Task Transfer_changes_both_accounts_or_neither()
    {
        var ann = AggregateTest.Of<Account>("ann").Given(new Deposited(15));
        var bob = AggregateTest.Of<Account>("bob");
        var transfer = AggregateTest.Transaction(("accounts", ann), ("accounts", bob))
            .Execute("accounts", "bob", new Deposit(10))
            .Execute("accounts", "ann", new Withdraw(10));

        Assert.True((await transfer.Commit()).IsDone);
        Assert.Equal([new Withdrawn(10)], ann.TransactionEvents);

        Assert.Equal("only 5 left", (await transfer.Commit()).Detail);
        Assert.Equal(10, bob.State<AccountState>().Balance);
    }
}
