using Akka.Actor;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Regions;
using Savings.Tests;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Aggregates.Tests.SeveralNodes;

[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class SimulatedRegionsTests(ITestOutputHelper output)
{
    private static readonly TestedRegion Accounts = AggregateTest.Region<Account>("accounts");

    [Fact]
    [Trait("Category", "Long")]
    public void Correct_aggregates_with_timers_effects_and_transactions_pass_under_all_faults_and_deployments()
    {
        var bookings = AggregateTest.Region<Booking>("bookings", effects: Props.Create<Confirmer>());
        var settings = new SimulatedClusterSettings
        {
            Config = "akka.smr.regions.bookings.state = disk",
            Releases = [SimulatedRelease.OfRegions(Accounts, bookings) with { Config = "akka.smr.region.awake-aggregates = 1" }],
        };
        var report = SimulatedCluster.RunRegions(Soak.Seeds(1, 30), [Accounts, bookings], Script, settings);

        output.WriteLine(report.ToString());
        Assert.Superset(new HashSet<string> { "split", "merge", "process killed" }, report.Faults.Keys.ToHashSet());

        static void Script(SimulatedRegions cluster)
        {
            cluster.Ask<int>("accounts", "bank", new Deposit(1000));
            cluster.Always("Each booking is paid", static all =>
                all.Query<int>("accounts", new GetBalance())["bank"] + Bookings(all).Sum(static one => one.Booked) == 1000);
            cluster.Eventually("Each booking is confirmed", static all => Bookings(all).All(static one => one.Confirmed == one.Booked));
            cluster.StartClients(1, static (smr, random) => smr.Transaction().Execute("accounts", "bank", new Withdraw(1))
                .Execute("bookings", $"b{random.Next(8)}", new Book()).Commit());
            cluster.StartClients(2, "accounts", static random => ($"a{random.Next(8)}", random.Next(3) switch
            {
                0 => new GetBalance(),
                1 => new Deposit(2),
                _ => (object)new Withdraw(3),
            }));
            cluster.StartNemesis();
            cluster.Split("bookings");
            cluster.Merge("bookings");
            cluster.RunFor(TimeSpan.FromSeconds(10));
        }
    }

    [Fact]
    public void Commands_that_are_retried_across_splits_and_merges_take_effect_once() =>
        SimulatedCluster.RunRegions(seeds: 1, [Accounts], static cluster =>
        {
            cluster.StartClients(20, "accounts", static random => ($"a{random.Next(20)}", new Deposit(1)));
            for (var round = 0; round < 2; round++)
            {
                cluster.RunFor(TimeSpan.FromSeconds(1));
                cluster.Merge("accounts");
                cluster.Split("accounts");
            }
        });

    [Fact]
    public void Script_injects_its_own_faults_and_splits() => SimulatedCluster.RunRegions(seeds: 1, [Accounts], static cluster =>
    {
        Assert.Equal(10, cluster.Ask<int>("accounts", "ann", new Deposit(10)));
        var leader = cluster.Leader("accounts", "ann");
        cluster.Kill(leader);
        Assert.NotEqual(leader, cluster.Leader("accounts", "ann"));
        cluster.LoseDisk(leader);
        cluster.Merge("accounts");
        Assert.Throws<InvalidOperationException>(() => cluster.Merge("accounts"));
        cluster.Split("accounts");

        Assert.Equal(2, cluster.Await(static smr => smr.Region("accounts").Plan()).Value!.Slices.Distinct().Count());
        Assert.Equal(10, cluster.Ask<int>("accounts", "ann", new GetBalance()));
        Assert.Throws<SmrCommandFailedException>(() => cluster.Ask<int>("accounts", "ann", new Withdraw(11)));
        Assert.Throws<SmrRejectedException>(() => cluster.Ask<int>("accounts", "ann", new Book()));
        var unknown = Assert.Throws<ArgumentException>(() => cluster.Send("acounts", "ann", new Book()));
        Assert.Contains("This test runs [accounts]", unknown.Message, StringComparison.Ordinal);
        var keyed = Assert.Throws<ArgumentException>(() => cluster.Send("accounts", "ann", new SmrKeyedCommand(new Deposit(1), "key")));
        Assert.Contains("inside Await", keyed.Message, StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => cluster.Deploy(new SimulatedRelease(Props.Create<Booking>())));
        Assert.Throws<NotSupportedException>(() => cluster.StartNemesis(Troubles.Corruption));
    });

    [Fact]
    public void Rule_that_never_comes_true_fails_with_the_replies() => Assert.Contains(
        "\"Ann is rich\" does not hold 2 minutes after all faults have ended: Its check has returned false.\n"
        + "The replies of \"accounts\" to GetBalance { }:\n  ann: 10",
        FailureOf(static cluster =>
        {
            cluster.Send("accounts", "ann", new Deposit(10));
            cluster.Eventually("Ann is rich", static all => all.Query<int>("accounts", new GetBalance())["ann"] > 10);
        }),
        StringComparison.Ordinal);

    [Fact]
    public void Exception_of_an_operation_fails_the_run() => Assert.Contains(
        "a client has thrown FormatException: planted",
        FailureOf(static cluster =>
        {
            cluster.StartClients(1, static (_, _) => Task.FromException(new FormatException("planted")));
            cluster.RunFor(TimeSpan.FromSeconds(1));
        }),
        StringComparison.Ordinal);

    [Fact]
    public void Run_whose_calls_are_all_rejected_fails() => Assert.Contains(
        "every call was rejected", FailureOf(static cluster => cluster.Send("accounts", "ann", new Book())), StringComparison.Ordinal);

    [Fact]
    public void Invalid_regions_and_settings_are_refused_before_the_run()
    {
        Assert.Throws<ArgumentException>(() => SimulatedCluster.RunRegions(1, [], static _ => { }));
        Assert.Throws<ArgumentException>(() => SimulatedCluster.RunRegions(1, [Accounts, Accounts], static _ => { }));
        Assert.Throws<ArgumentException>(
            () => SimulatedCluster.RunRegions(1, [Accounts], static _ => { }, new() { Effects = Props.Empty }));
        Assert.Throws<ArgumentException>(() => AggregateTest.Region("accounts", Props.Create<Confirmer>()));
    }

    private static IEnumerable<Counts> Bookings(AllAggregates all) => all.Query<Counts>("bookings", new GetCounts()).Values;

    private static string FailureOf(Action<SimulatedRegions> script) =>
        Assert.Throws<SimulationException>(() => SimulatedCluster.RunRegions(seeds: 1, [Accounts], script)).Message;

    public sealed record Book;

    public sealed record RequestConfirmation;

    public sealed record Confirm;

    public sealed record GetCounts;

    public sealed record Counts(int Booked, int Confirmed);

    /// <summary>Each booking starts a timer, whose effect confirms it.</summary>
    public sealed class Booking : Aggregate<Counts>
    {
        public Booking()
        {
            Command<Book>((counts, book) =>
            {
                Timers.StartSingleTimer($"confirm-{counts.Booked}", new RequestConfirmation(), TimeSpan.FromSeconds(1));
                return Persist(book);
            });
            Command<RequestConfirmation>((_, _) => Request());
            Command<EffectGivenUp>((_, _) => Request());
            Command<Confirm>((_, confirm) => Persist(confirm));
            Event<Book>((counts, _) => counts with { Booked = counts.Booked + 1 });
            Event<Confirm>((counts, _) => counts with { Confirmed = counts.Confirmed + 1 });
            Query<GetCounts>(counts => counts);
        }

        private Decision<Counts> Request()
        {
            Effects.Run(new RequestConfirmation());
            return Reply(null);
        }
    }

    public sealed class Confirmer : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(new Confirm());
    }
}
