using Akka.Actor;
using Akka.Smr;
using Akka.Smr.TestKit;
using Akka.TestKit.Xunit2;
using Xunit;

namespace Bank.Tests;

public sealed class SingleNodeTests() : TestKit(SmrTestConfigs.SingleNode)
{
    [Fact]
    public async Task Account_replies_with_its_balance()
    {
        var accounts = Smr.Get(Sys).Start("accounts", Props.Create<Account>());
        await Smr.Get(Sys).WaitUntilServing();

        accounts.Tell(new Deposit(10), TestActor);
        await ExpectMsgAsync(new Balance(10), TimeSpan.FromMinutes(1));
    }
}
