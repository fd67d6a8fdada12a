using Akka.Actor;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Regions;
using Savings.Tests;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.SeveralNodes;

/// <summary>The usual forms of an application's code must pass a simulation, and code that achieves nothing must fail it.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class ApplicationCodeTests
{
    private const string Region = "accounts";

    [Fact]
    public void Effect_that_passes_its_metadata_on_is_no_second_effect_of_its_call() => Run(static cluster =>
    {
        cluster.Send(Region, "ann", new Pay("bob"));
        cluster.Eventually("Bob is paid", static all => all.Query<int>(Region, new GetBalance()).GetValueOrDefault("bob") == 1);
    });

    [Fact]
    public void Operation_may_throw_because_its_node_is_cut_off() => Assert.Contains("operation failed", Run(
        static cluster =>
        {
            cluster.StartClients(3, static async (smr, _) => (await smr.Aggregates(Region).Execute("ann", new Deposit(1))).ValueOrThrow());
            cluster.RunFor(TimeSpan.FromMilliseconds(500));
            cluster.Partition("n1");
            cluster.RunFor(TimeSpan.FromSeconds(6));
        },
        nodes: 2).Faults.Keys);

    [Fact]
    public void Operation_can_wait_in_virtual_time() => Run(static cluster =>
    {
        var started = cluster.World.Now;
        cluster.Await(async smr =>
        {
            await cluster.Delay(smr, TimeSpan.FromSeconds(2));
            (await smr.Aggregates(Region).Execute("ann", new Deposit(1))).ValueOrThrow();
        });
        Assert.InRange((cluster.World.Now - started).TotalSeconds, 1.9, 2.5);
    });

    [Fact]
    public void Transactions_that_all_lack_a_handler_fail_the_run() => AssertFails(
        "the test proves nothing",
        static cluster => cluster.StartClients(3, static (smr, _) => smr.Transaction().Execute(Region, "ann", new Withdraw(1)).Commit()));

    [Fact]
    public void Event_without_a_handler_fails_the_run_although_other_calls_are_done() => AssertFails(
        "The event Close has no handler",
        static cluster => cluster.StartClients(3, Region, static random => ("ann", random.Chance(0.5) ? new Close() : new Deposit(1))));

    private static SimulatedClusterReport Run(Action<SimulatedRegions> script, int nodes = 1) => SimulatedCluster.RunRegions(
        seeds: 1, [AggregateTest.Region<Payee>(Region, effects: Props.Create<Payer>())], script, new() { Nodes = nodes });

    private static void AssertFails(string text, Action<SimulatedRegions> startClients)
    {
        var failure = Assert.Throws<SimulationException>(() => Run(cluster =>
        {
            cluster.Ask<int>(Region, "ann", new Deposit(100));
            startClients(cluster);
            cluster.RunFor(TimeSpan.FromSeconds(1));
        }));
        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
    }

    public sealed record Pay(string Receiver);

    public sealed record Paid;

    public sealed record Close;

    public sealed class Payee : Aggregate<AccountState>
    {
        public Payee()
        {
            Command<Deposit>((_, deposit) => Persist(new Changed(deposit.Amount)).Reply(state => state.Balance));
            Command<Pay>((_, pay) =>
            {
                Effects.Run(pay);
                return Persist(new Changed(-1));
            });
            Command<Paid>((_, _) => Reply(null));
            Command<EffectGivenUp>((_, _) => Reply(null));
            Command<Close>((_, close) => Persist(close));
            Event<Changed>((state, changed) => new AccountState(state.Balance + changed.Amount));
            Query<GetBalance>(state => state.Balance);
        }
    }

    public sealed class Payer : ReceiveActor
    {
        public Payer() => ReceiveAsync<EffectCall>(async call =>
        {
            var options = new AggregateCallOptions { Key = call.Key, Metadata = new(call.Metadata) };
            var accounts = Smr.Get(Context.System).Aggregates(Region);
            (await accounts.Execute(((Pay)call.Message).Receiver, new Deposit(1), options)).ValueOrThrow();
            Sender.Tell(new Paid());
        });
    }
}
