using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Savings.Tests;

public sealed class ReleaseTests
{
    [Fact]
    public void Next_version_can_be_rolled_back_until_its_limit_is_lifted() =>
        SimulatedCluster.RunRegions(seeds: 1, [AggregateTest.Region<Account>("accounts")], cluster =>
        {
            var next = SimulatedRelease.OfRegions(AggregateTest.Region<AccountWithFee>("accounts"));
            cluster.StartClients(2, "accounts", random => ($"a{random.Next(10)}", new Deposit(10)));

            cluster.Deploy(next with { Config = "akka.smr.region.group.state-machine-version-limit = 1" });
            Assert.Equal(10, cluster.Ask<int>("accounts", "ann", new Deposit(10)));
            cluster.RollBack();

            cluster.Deploy(next);
            cluster.RunFor(TimeSpan.FromSeconds(3));
            Assert.Equal(19, cluster.Ask<int>("accounts", "ann", new Deposit(10)));
        });
}

[StateMachineVersion(2)]
public sealed class AccountWithFee : Aggregate<AccountState>
{
    public AccountWithFee()
    {
        Command<Deposit>((_, c) => Persist(new Changed(c.Amount)).Reply(s => s.Balance));
        Command<Withdraw>((s, c) => s.Balance <= c.Amount ? Refuse("too little") : Persist(new Changed(-c.Amount)));
        Event<Changed>((s, e) => new AccountState(s.Balance + e.Amount - 1));
        Query<GetBalance>(s => s.Balance);
        Upgrade<AccountState>(Props.Create<Account>(), old => old);
    }
}
