using Akka.Actor;
using Akka.Configuration;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Clusters;

/// <summary>
/// Tests timers and effects on simulated nodes with faults. Each timer fires once and never early, and each effect is answered once.
/// </summary>
public sealed class TimerAndEffectTests
{
    private static readonly SimulatedClusterSettings WithCashier = new()
    {
        Effects = Props.Create<Cashier>(),
        Config = ConfigurationFactory.ParseString(
            """
            akka.loglevel = ERROR
            akka.smr.group.effects { max-attempts = 3, retry-interval = 100 ms, max-retry-interval = 1 s }
            """),
    };

    [Fact]
    [Trait("Category", "Long")]
    public void Timers_and_effects_survive_random_faults()
    {
        var sum = Books.Empty;
        SimulatedCluster.Run<Hotel>(seeds: 10, cluster => sum = Add(sum, RunWithFaults(cluster)), WithCashier);
        Assert.True(sum is { Expired: > 50, Cancelled: > 10, Paid: > 50, GivenUp: > 10 }, $"{sum} proves little.");
    }

    private static Books RunWithFaults(SimulatedCluster cluster)
    {
        cluster.StartNemesis();
        cluster.StartClients(4, random => random.Next(8) switch
        {
            < 4 => new Book(random.Next(20), random.Next(10)),
            4 => new Cancel(random.Next(20)),
            < 7 => new Charge(random.Next(20), 1 + random.Next(9)),
            _ => new GetBooks(),
        });
        cluster.RunFor(TimeSpan.FromSeconds(15));
        cluster.StopClients();
        cluster.StopNemesis();
        cluster.Heal();
        var books = Books.Empty;
        for (var seconds = 0; seconds < 60; seconds++)
        {
            cluster.RunFor(TimeSpan.FromSeconds(1));
            books = cluster.Ask<Books>(new GetBooks());
            if (IsDone(books))
                return books;
        }

        throw new SimulationException($"{books} is not all done a minute after the last command.");
    }

    [Fact]
    public void Timer_of_an_idle_group_fires_on_time_across_leader_changes() => SimulatedCluster.Run<Hotel>(seeds: 1, cluster =>
    {
        Assert.True(cluster.Ask<bool>(new Book(1, Seconds: 600)));
        for (var i = 0; i < 3; i++)
        {
            cluster.RunFor(TimeSpan.FromMinutes(3));
            var leader = cluster.Leader();
            cluster.Kill(leader);
            cluster.RunFor(TimeSpan.FromSeconds(10));
            cluster.Restart(leader);
        }

        Assert.Equal(0, cluster.Ask<Books>(new GetBooks()).Expired);
        cluster.RunFor(TimeSpan.FromMinutes(2));
        Assert.Equal(1, cluster.Ask<Books>(new GetBooks()).Expired);
    }, WithCashier);

    [Theory]
    [InlineData(40, 30, 1, 16, "0 s")]
    [InlineData(40, 30, 1, 16, "2 s")]
    [InlineData(600, 45, 10, 230, "2 s")]
    public void A_timer_of_an_idle_group_keeps_its_elapsed_time_when_all_nodes_restart(
        int delay, int uptime, int restarts, int remainingAtMost, string sleepAfter) => SimulatedCluster.Run<Hotel>(seeds: 1, cluster =>
    {
        Assert.True(cluster.Ask<bool>(new Book(1, delay)));
        for (var i = 0; i < restarts; i++)
        {
            cluster.RunFor(TimeSpan.FromSeconds(uptime));
            foreach (var node in cluster.Nodes)
                cluster.Kill(node);
            foreach (var node in cluster.Nodes)
                cluster.Restart(node);
            cluster.Leader();
        }

        Assert.Equal(0, cluster.Ask<Books>(new GetBooks()).Expired);
        cluster.RunFor(TimeSpan.FromSeconds(remainingAtMost));
        Assert.True(cluster.Ask<Books>(new GetBooks()) is { Expired: 1, Wrong: null });
    }, WithCashier with { Config = WithCashier.Config!.WithFallback($"akka.smr.group.raft.sleep-after = {sleepAfter}") });

    [Fact]
    public void Timer_fires_after_the_leader_that_started_it_is_permanently_lost() => SimulatedCluster.Run<Hotel>(seeds: 5, cluster =>
    {
        Assert.True(cluster.Ask<bool>(new Book(1, Seconds: 2)));
        cluster.Kill(cluster.Leader());
        cluster.RunFor(TimeSpan.FromSeconds(6));
        Assert.Equal(1, cluster.Ask<Books>(new GetBooks()).Expired);
    }, WithCashier);

    [Fact]
    public void Skipped_time_fires_the_due_timers_and_survives_the_leader() => SimulatedCluster.Run<Hotel>(seeds: 2, cluster =>
    {
        const int Day = 24 * 60 * 60;
        foreach (var days in new[] { 10, 29, 31 })
            Assert.True(cluster.Ask<bool>(new Book(Room: days, days * Day)));
        cluster.StartClients(2, static _ => new Cancel(Room: 0));

        cluster.SkipTime(TimeSpan.FromDays(30));

        Assert.True(cluster.Ask<Books>(new GetBooks()) is { Expired: 2, Wrong: null });
        cluster.Kill(cluster.Leader());
        cluster.SkipTime(TimeSpan.FromHours(23));
        Assert.False(cluster.Ask<bool>(new Book(Room: 31, Day)));
        cluster.SkipTime(TimeSpan.FromHours(2));
        Assert.True(cluster.Ask<Books>(new GetBooks()) is { Expired: 3, Wrong: null });
    }, WithCashier);

    [Fact]
    public void Skipping_time_without_a_majority_fails_with_the_remedy() => SimulatedCluster.Run<Hotel>(seeds: 1, cluster =>
    {
        Assert.True(cluster.Ask<bool>(new Book(1, Seconds: 3600)));
        cluster.Kill("n1");
        cluster.Kill("n2");

        var failure = Assert.Throws<SimulationException>(() => cluster.SkipTime(TimeSpan.FromDays(1)));

        Assert.Contains("Call Heal", failure.Message, StringComparison.Ordinal);
    }, WithCashier);

    private static Books Add(Books sum, Books books) => sum with
    {
        Expired = sum.Expired + books.Expired,
        Cancelled = sum.Cancelled + books.Cancelled,
        Paid = sum.Paid + books.Paid,
        GivenUp = sum.GivenUp + books.GivenUp,
    };

    private static bool IsDone(Books books)
    {
        Assert.Null(books.Wrong);
        Assert.InRange(books.Paid + books.GivenUp, 0, books.ToCharge);
        return books.BookedUntil.Count == 0 && books.Booked == books.Cancelled + books.Expired
            && books.ToCharge == books.Paid + books.GivenUp;
    }
}
