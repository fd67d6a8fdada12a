using Akka.Actor;
using Akka.Smr.TestKit;
using Akka.TestKit.Xunit2;
using Xunit;

namespace Bank.Tests;

public sealed class TellerTests : TestKit
{
    [Fact]
    public async Task Teller_keeps_working_after_the_leader_is_killed()
    {
        await using var bank = await ReplicatedSystems.Start<Account>();
        var leader = await bank.Leader();
        var node = bank.Nodes.First(node => node != leader);
        var teller = Sys.ActorOf(Props.Create(() => new Teller(bank[node])));

        teller.Tell("10", TestActor);
        await ExpectMsgAsync("You have 10.", TimeSpan.FromMinutes(1));
        await bank.Kill(leader);
        teller.Tell("5", TestActor);
        await ExpectMsgAsync("You have 15.", TimeSpan.FromMinutes(1));
    }
}

public sealed class Teller : ReceiveActor
{
    public Teller(IActorRef accounts)
    {
        Receive<string>(amount => accounts.Ask<Balance>(new Deposit(decimal.Parse(amount, null)))
            .PipeTo(Sender, success: balance => $"You have {balance.Value}."));
    }
}
