using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Projections;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Subscribers;

/// <summary>Runs subscribers and projections that have few or no events, on virtual time.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class IdleReaderTests
{
    // The region's own heartbeats pause after twelve seconds.
    private const string Quiet = "shards = 1, away-after = 1 m, replace-after = 9 m, group.raft.sleep-after = 1 s";

    private static readonly TimeSpan Takeover = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    [Fact]
    public void Idle_subscriber_logs_nothing_keeps_its_node_and_is_taken_over_after_a_crash() => SimulatedWorld.Run(1, world =>
    {
        var numbers = new SubscribedRegion(world, 3, StartAt.Beginning, Quiet);
        numbers.Region.StartAll();
        numbers.Add("a", 1);
        numbers.AwaitCurrent();
        world.RunFor(2 * Takeover);
        var runner = RunnerOf(numbers);
        var logged = numbers.Region.StatusOf(0, "n1").LastLogIndex;

        Assert.DoesNotContain(false, Sample(world, 1.5 * Takeover, () => RunnerOf(numbers) == runner));
        Assert.True(numbers.Region.StatusOf(1, "n1").IsAsleep);
        Assert.Equal(logged, numbers.Region.StatusOf(0, "n1").LastLogIndex);

        numbers.Deliveries.Clear();
        numbers.Region.Kill(runner);
        world.RunFor(1.1 * Takeover);
        Assert.NotEqual(runner, RunnerOf(numbers));
        numbers.Add("a", 2);
        numbers.AwaitCurrent(RunnerOf(numbers));
        Assert.Equal([2], numbers.Numbers);
    });

    [Fact]
    public void Idle_runner_that_is_cut_off_is_taken_over_and_reports_the_outage() => SimulatedWorld.Run(2, world =>
    {
        var numbers = new SubscribedRegion(world, 3, StartAt.Beginning, Quiet);
        numbers.Region.StartAll();
        world.RunFor(2 * Takeover);
        var runner = RunnerOf(numbers);
        var others = numbers.Region.Nodes.Except([runner]).ToList();

        others.ForEach(other => world.Network.Between(runner, other).Partition());
        world.RunFor(1.1 * Takeover);

        Assert.Contains(others, other => numbers.On(other).Status.State == ProjectionState.Running);
        numbers.Until(static status => status is { State: ProjectionState.Waiting, Problem: not null }, runner);
    });

    [Fact]
    public void Idle_runner_removes_the_mark_of_a_retirement_and_is_not_retired_again() => SimulatedWorld.Run(3, world =>
    {
        const string Members = "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1, shards = 1";
        var numbers = new SubscribedRegion(world, 2, StartAt.Beginning, Members, "akka.smr.projections.takeover-after = 2 s");
        numbers.Region.Start("n1");
        numbers.Add("a", 1);
        numbers.AwaitCurrent();
        world.RunFor(Takeover / 2);
        var retiring = numbers.Deploy("n2", ["orders"], [], StartAt.Beginning);
        var table = new SubscriberTable(retiring, SubscribedRegion.Name);

        numbers.Await(retiring.RetireProjection("orders", SubscribedRegion.Name));
        world.RunFor(Takeover / 5);
        var row = world.RunUntil(table.Read("orders", withSkipped: false, default), Takeover);
        world.RunFor(Takeover);

        Assert.Null(row.RetiredAt);
        Assert.Equal(row.Row.Token, world.RunUntil(table.Read("orders", withSkipped: false, default), Takeover).Row.Token);
    });

    [Theory]
    [InlineData("", 0, 24)]
    [InlineData("akka.smr-upgrade.hold-feature-level = \"2.0.0\"", 12, 48)]
    public void Idle_projection_of_three_nodes_seldom_reads_and_writes_only_under_a_hold(string settings, int writes, int maxReads) =>
        SimulatedWorld.Run(4, world =>
        {
            var store = new CountingStore();
            var region = new SubscribedRegion(world, 3, startAt: null, Quiet, settings).Region.StartAll();
            var projection = new ProjectionIdentity("counted", 1, "orders", IsOfRegion: true);
            foreach (var node in world.Nodes)
                _ = ProjectionRegistry.Of(node.System).Start(projection, store, CancellationToken.None);
            world.RunFor(Takeover);

            (store.Reads, store.Writes) = (0, 0);
            world.RunFor(3 * Takeover);
            Assert.InRange(store.Writes, writes - 1, writes);
            Assert.InRange(store.Reads, 1, maxReads);

            var runner = store.Row.Runner;
            region.Kill(runner.Split(':')[0]);
            world.RunFor(1.1 * Takeover);
            Assert.NotEqual(runner, store.Row.Runner);
        });

    [Fact]
    public void Runner_with_a_fast_clock_shows_no_lag_until_it_is_stuck() => SimulatedWorld.Run(5, world =>
    {
        const string Members = "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1";
        var numbers = new SubscribedRegion(world, 2, startAt: null, Members, "akka.smr.projections.max-lag = 6 s");
        numbers.Region.Start("n1");
        numbers.Region.StartProxy("n2");
        numbers.Region.Until(static plan => plan.IsFounded, SubscribedRegion.Long);
        world["n2"].Clock.Skew(TimeSpan.FromMinutes(10));
        numbers.StartAt = StartAt.Beginning;
        numbers.Subscribe(world["n2"].System);

        var number = 0;
        Assert.DoesNotContain(true, Sample(world, Takeover, () =>
        {
            numbers.Add($"a{++number % 7}", number);
            return numbers.On("n2").Status.IsDegraded;
        }));
        Assert.NotEmpty(numbers.Numbers);

        numbers.Before = static (_, _) => throw new FormatException();
        numbers.Add("a", 0);
        world.RunFor(Takeover);
        Assert.InRange(numbers.On("n2").Status.Lag, 0.9 * Takeover, 1.5 * Takeover);
    });

    private static string RunnerOf(SubscribedRegion numbers) =>
        numbers.Region.Refs.Single(at => numbers.On(at.Node).Status.State == ProjectionState.Running).Node;

    private static List<bool> Sample(SimulatedWorld world, TimeSpan time, Func<bool> holds)
    {
        var samples = new List<bool>();
        for (var end = world.Now + time; world.Now < end; world.RunFor(Step))
            samples.Add(holds());
        return samples;
    }

    private sealed class CountingStore : IProjectionStore
    {
        public ProjectionRow Row { get; private set; } = ProjectionRow.Unused;

        public int Reads { get; set; }

        public int Writes { get; set; }

        public Task<ProjectionRow> Load(CancellationToken cancellation)
        {
            Reads++;
            return Task.FromResult(Row);
        }

        public Task Reset(ProjectionRow next, CancellationToken cancellation) =>
            Row.Version < next.Version ? Apply(Row.Token, next, [], cancellation) : Task.CompletedTask;

        public Task<bool> Apply(long token, ProjectionRow next, IReadOnlyList<object> events, CancellationToken cancellation)
        {
            Writes++;
            var hasToken = Row.Token == token;
            Row = hasToken ? next : Row;
            return Task.FromResult(hasToken);
        }

        public Task<bool> MaySkip(object failed, Exception failure) => throw new NotSupportedException();

        public Task<bool> Skip(long token, ProjectionRow next, ProjectedEvent failed, Exception failure, CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
