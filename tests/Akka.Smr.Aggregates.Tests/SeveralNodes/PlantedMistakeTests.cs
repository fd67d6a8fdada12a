using Akka.Actor;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Calls;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Regions;
using Savings.Tests;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Aggregates.Tests.SeveralNodes;

/// <summary>Each mistake in an application must fail with a seed that repeats, and with an account that names cause and remedy.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class PlantedMistakeTests(ITestOutputHelper output)
{
    private const string Region = "accounts";

    [Fact]
    public void Event_handler_that_reads_the_system_clock_fails() => AssertFails<ReadsSystemClock>(
        DepositForAWhile, "The handler of Changed gives another state each time that it runs", "Put a new id, a time or a random number");

    [Fact]
    public void Event_handler_that_reads_the_system_clock_fails_in_a_transaction_whose_result_is_ignored() => AssertFails<ReadsSystemClock>(
        static cluster => cluster.Await(static smr => smr.Transaction().Execute(Region, "ann", new Deposit(1)).Commit()),
        "The handler of Changed gives another state each time that it runs");

    [Fact]
    public void Event_handler_that_reads_the_clock_of_its_node_fails() => AssertFails<ReadsNodeClock>(
        DepositForAWhile, "its replicas have diverged", "Applying Changed to the aggregate", "put a time or a random value into the event");

    [Fact]
    public void Transfer_of_two_separate_commands_fails() => AssertFails<Account>(
        static cluster =>
        {
            for (var i = 0; i < 4; i++)
                cluster.Ask<int>(Region, $"a{i}", new Deposit(100));
            cluster.Always("The total is constant", static all => Assert.Equal(400, Balances(all).Sum()));
            cluster.StartNemesis();
            cluster.StartClients(5, static async (smr, random) =>
            {
                if ((await smr.Aggregates(Region).Execute($"a{random.Next(4)}", new Withdraw(30))).IsDone)
                    await smr.Aggregates(Region).Execute($"a{random.Next(4)}", new Deposit(30));
            });
            cluster.RunFor(TimeSpan.FromSeconds(10));
        },
        "\"The total is constant\" is violated at",
        "Expected: 400",
        "  a3: ",
        "Put changes that belong together into one smr.Transaction()");

    [Fact]
    public void Changed_event_handler_without_a_version_fails() => AssertFails<Account>(
        static cluster =>
        {
            DepositForAWhile(cluster);
            cluster.Deploy(SimulatedRelease.OfRegions(AggregateTest.Region<ChangedWithoutVersion>(Region)));
        },
        "Applying Changed to the aggregate",
        "needs a new [StateMachineVersion]",
        "a deployment begins");

    private static IEnumerable<int> Balances(AllAggregates all) => all.Query<int>(Region, new GetBalance()).Values;

    private static void DepositForAWhile(SimulatedRegions cluster)
    {
        cluster.StartClients(2, Region, static random => ($"a{random.Next(4)}", new Deposit(10)));
        cluster.RunFor(TimeSpan.FromSeconds(1));
    }

    private void AssertFails<TAggregate>(Action<SimulatedRegions> script, params string[] parts)
        where TAggregate : AggregateBase
    {
        var message = Fail();
        output.WriteLine(message);
        Assert.All(parts, part => Assert.Contains(part, message, StringComparison.Ordinal));
        Assert.StartsWith($"{typeof(TAggregate).Name} fails under seed 7: ", message, StringComparison.Ordinal);
        Assert.EndsWith("dotnet test -e SMR_SEED=7 --filter FullyQualifiedName~Planted", message, StringComparison.Ordinal);
        Assert.InRange(message.Split('\n').Length, 4, 40);
        Assert.Equal(message, Fail());

        string Fail() => Assert.Throws<SimulationException>(() => SimulatedCluster.RunRegions(
            seeds: 1, [AggregateTest.Region<TAggregate>(Region)], script, new() { FirstSeed = 7 }, test: "Planted")).Message;
    }

    public sealed record Dated(int Balance, DateTimeOffset ChangedAt);

    public abstract class DatedAccount : Aggregate<Dated>
    {
        protected DatedAccount(Func<DateTimeOffset> clock)
        {
            Command<Deposit>((_, deposit) => Persist(new Changed(deposit.Amount)));
            Event<Changed>((state, changed) => new Dated(state.Balance + changed.Amount, clock()));
        }
    }

    public sealed class ReadsSystemClock() : DatedAccount(static () => DateTimeOffset.UtcNow);

    /// <summary>This clock stands still while the leader tries the handler twice, so only the other replicas notice.</summary>
    public sealed class ReadsNodeClock() : DatedAccount(ClockOf(ActorBase.Context.System))
    {
        private static Func<DateTimeOffset> ClockOf(ActorSystem system) => () => system.Scheduler.Now;
    }

    public sealed class ChangedWithoutVersion : Aggregate<AccountState>
    {
        public ChangedWithoutVersion()
        {
            Command<Deposit>((_, deposit) => Persist(new Changed(deposit.Amount)).Reply(state => state.Balance));
            Event<Changed>((state, changed) => new AccountState(state.Balance + changed.Amount - 1));
        }
    }
}
