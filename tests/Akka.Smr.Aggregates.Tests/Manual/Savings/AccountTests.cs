using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.TestKit;
using Xunit;

namespace Savings.Tests;

public sealed class AccountTests
{
    private static readonly TestedRegion Accounts = AggregateTest.Region<Account>("accounts");

    [Fact]
    public void Transfers_keep_the_total() => SimulatedCluster.RunRegions(seeds: 2, [Accounts], cluster =>
    {
        for (var i = 0; i < 10; i++)
            cluster.Ask<int>("accounts", $"a{i}", new Deposit(100));
        cluster.Always("The total is constant", all => Assert.Equal(1000, all.Query<int>("accounts", new GetBalance()).Values.Sum()));

        cluster.StartNemesis();
        cluster.StartClients(3, (smr, random) => smr.Transaction()
            .Execute("accounts", $"a{random.Next(10)}", new Withdraw(30))
            .Execute("accounts", $"a{random.Next(10)}", new Deposit(30))
            .Commit());
        cluster.RunFor(TimeSpan.FromSeconds(10));
    });
}

public sealed record Deposit(int Amount);
public sealed record Withdraw(int Amount);
public sealed record GetBalance;
public sealed record Changed(int Amount);
public sealed record AccountState(int Balance);

public sealed class Account : Aggregate<AccountState>
{
    public Account()
    {
        Command<Deposit>((_, c) => Persist(new Changed(c.Amount)).Reply(s => s.Balance));
        Command<Withdraw>((s, c) => s.Balance < c.Amount ? Refuse("too little") : Persist(new Changed(-c.Amount)));
        Event<Changed>((s, e) => new AccountState(s.Balance + e.Amount));
        Query<GetBalance>(s => s.Balance);
    }
}
