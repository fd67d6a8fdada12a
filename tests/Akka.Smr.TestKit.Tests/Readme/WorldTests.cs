using Akka.Actor;
using Akka.Smr;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Linearizability;
using Xunit;

namespace Bank.Tests;

public sealed class WorldTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void No_deposit_is_lost_or_applied_twice(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var accounts = new SimulatedGroup(world, "accounts", Props.Create<Account>(), ["n1", "n2", "n3"]);

        // The sequential model of the account. It returns the next balance and the reply.
        var history = new CallHistory<decimal, Deposit, decimal>(0, (balance, deposit) => (balance + deposit.Amount, balance + deposit.Amount));
        var random = world.RandomOf("clients");

        accounts.Start();
        for (var round = 1; round <= 100; round++)
        {
            var node = random.Pick(accounts.Members);
            if (round % 20 == 0)
                world[node].Crash();
            else if (round % 20 == 10)
                accounts.Start();
            else if (round % 20 == 15)
                world.Network.Around(node).Partition();
            else if (round % 20 == 19)
                world.Network.All.Heal();
            else if (world[node].State == NodeState.Running)
                Pay(node, new Deposit(round));
            world.RunFor(TimeSpan.FromMilliseconds(random.Next(500)));
        }

        world.Network.All.Heal();
        accounts.Start();
        world.RunFor(TimeSpan.FromSeconds(30));
        Pay("n1", new Deposit(1));
        world.RunFor(TimeSpan.FromSeconds(5));

        Assert.True(history.Done > 20);
        Assert.Equal(Verdict.Linearizable, history.Check());

        void Pay(string node, Deposit deposit)
        {
            var call = history.Invoked(deposit);
            accounts.Ask(node, deposit, answer =>
            {
                if (answer is Balance balance)
                    history.Returned(call, balance.Value);
                else if (answer is Status.Failure { Cause: SmrRejectedException })
                    history.Refused(call);
            });
        }
    });
}
