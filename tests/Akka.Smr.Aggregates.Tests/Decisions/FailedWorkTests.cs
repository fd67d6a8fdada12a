using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Tests.Backups;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Aggregates.Tests.Sites;
using Akka.Smr.Model.Health;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>A timer or an effect's result whose handler throws is retried, and then waits for an operator.</summary>
[Trait("Clock", "Virtual")]
public sealed class FailedWorkTests
{
    private static readonly TimeSpan Retries = TimeSpan.FromSeconds(65);

    private readonly Invoices _invoices = new();

    public enum Work
    {
        Timer,
        PeriodicTimer,
        RefusedTimer,
        Effect,
        FailedEffect,
        Cancel,
        CancelAll,
        End,
    }

    [Fact]
    public void Result_is_retried_by_the_next_leader_without_a_second_run_of_its_effect() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world);
        region.Ask<bool>("a", new Begin(Work.Effect));
        region.Ask<bool>("b", new Begin(Work.FailedEffect));
        world.RunFor(TimeSpan.FromSeconds(2));
        region.Ask<bool>("a", new Begin(Work.CancelAll));
        var calls = _invoices.Calls;
        region.Kill(LeaderOf(region).Node);

        _invoices.IsDown = false;
        world.RunFor(TimeSpan.FromSeconds(15));

        Assert.Equal(["charged", "gave up Charge"], [StageOf(region, "a"), StageOf(region, "b")]);
        Assert.Equal(calls, _invoices.Calls);
        Assert.True(region.Ask<AggregateReport>("a", new InspectAggregate()) is { Timers: [], PendingEffects: 0, Sequence: 1 });
    });

    [Fact]
    public void Timer_that_is_set_aside_is_inactive_and_degrades_the_health() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world);
        foreach (var id in new[] { "kept", "cancelled", "restarted", "ended", "early" })
            region.Ask<bool>(id, new Begin(Work.Timer));
        region.Ask<bool>("periodic", new Begin(Work.PeriodicTimer));
        region.Ask<bool>("refused", new Begin(Work.RefusedTimer));
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.True(region.Ask<bool>("early", new Begin(Work.Cancel)));
        world.RunFor(TimeSpan.FromSeconds(50));
        Assert.Empty(List(region));
        world.RunFor(TimeSpan.FromSeconds(10));

        var status = LeaderOf(region);
        Assert.Equal((4, 0, null), (status.SetAsideTimers, status.SetAsideResults, status.ScheduledWorkLoss));
        Assert.EndsWith("smr region set-aside orders", status.Warning(), StringComparison.Ordinal);
        Assert.Equal((7, 2, 1), (_invoices.Tries["kept"], _invoices.Tries["periodic"], _invoices.Tries["refused"]));
        Assert.False(region.Ask<bool>("cancelled", new Begin(Work.Cancel)));
        region.Ask<bool>("restarted", new Begin(Work.Timer));
        region.Ask<bool>("ended", new Begin(Work.End));
        var kept = Assert.Single(List(region));
        Assert.Equal(
            ("kept", "timer:t", false, "Due", 7, "IOException: No invoice."),
            (kept.AggregateId, kept.Name, kept.IsEffectResult, kept.MessageType, kept.Attempts, kept.Failure));

        Assert.True(region.RunAdmin(client => client.RetrySetAsideWork("kept", kept.Name)));
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(8, Assert.Single(List(region)).Attempts);
        Assert.True(region.RunAdmin(client => client.DiscardSetAsideWork("kept", kept.Name)));
        Assert.False(region.RunAdmin(client => client.RetrySetAsideWork("kept", kept.Name)));
        Assert.Equal((0, null), (LeaderOf(region).SetAsideTimers, LeaderOf(region).Warning()));
    });

    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    public void Results_that_are_set_aside_survive_a_split_a_snapshot_a_merge_and_a_restore(string state)
    {
        using var folder = new BackupFolder();
        SimulatedWorld.Run(1, world =>
        {
            var region = Start(world, $"state = {state}, group.max-command-bytes = 3000");
            string[] ids = [.. Enumerable.Range(10, 12).Select(static number => $"{number}")];
            foreach (var id in ids)
                region.Ask<bool>(id, new Begin(id == "10" ? Work.FailedEffect : Work.Effect));
            region.RunAdmin(static client => client.Split(1));
            world.RunFor(Retries);
            region.Until(static plan => plan.Handovers.Count == 0, Retries);
            Assert.InRange(LeaderOf(region).SetAsideResults, 1, ids.Length - 1);
            Assert.EndsWith("smr region set-aside orders", LeaderOf(region).Warning(), StringComparison.Ordinal);

            region.RunAdmin(static client => client.Merge(2, 1));
            region.Until(static plan => plan.Handovers.Count == 0 && plan.SlicesOf(2).Count == 0, Retries);
            foreach (var node in region.Nodes)
                Assert.True(world.RunUntil(Smr.Get(world[node].System).Client("orders.1").TakeSnapshot(), Retries).IsDone);
            world.RunUntil(region.Operator("n1").Backup(folder.File), Retries);
            foreach (var node in region.Nodes)
            {
                region.Kill(node);
                world[node].Reconfigure(ConfigurationFactory.ParseString(folder.Restore("orders")));
            }

            foreach (var node in region.Nodes)
                region.Start(node, wiped: true);
            region.RunAdmin(static client => client.ResumeAfterRestore());
            var work = List(region);
            Assert.Equal(ids, work.Select(static one => one.AggregateId).Order());

            // A caller with a higher limit than the leader's gets a shorter page.
            var page = Smr.Get(world["n1"].System).Client("orders.1").Query<SetAsidePage>(new ListSetAsideWork("", int.MaxValue));
            Assert.NotNull(world.RunUntil(page, Retries).Value?.Next);

            _invoices.IsDown = false;
            Assert.All(work, one => Assert.True(region.RunAdmin(client => client.RetrySetAsideWork(one.AggregateId, one.Name))));
            world.RunFor(TimeSpan.FromSeconds(1));
            Assert.All(ids, id => Assert.Equal(id == "10" ? "gave up Charge" : "charged", StageOf(region, id)));
            Assert.Equal(ids.Length, _invoices.Calls);
            Assert.Null(LeaderOf(region).ScheduledWorkFault);
        });
    }

    [Fact]
    public void Standby_leaves_failed_work_alone_and_retries_it_after_its_promotion() => SimulatedWorld.Run(1, world =>
    {
        var sites = new TwoSites(world, size: 1, more: "shards = 1, replicas = 1")
        {
            Aggregate = Props.Create<Purchase>(_invoices),
            Effects = Props.Create<Cashier>(_invoices),
        }.StartAll();
        Assert.IsType<bool>(sites.Ask("e1", "orders", "aside", new Begin(Work.Effect)));
        world.RunFor(Retries);
        Assert.IsType<bool>(sites.Ask("e1", "orders", "retried", new Begin(Work.Effect)));
        world.RunFor(TimeSpan.FromSeconds(2));
        sites.UntilFollowed(TwoSites.West);
        sites.CrashSite(TwoSites.East);

        _invoices.IsDown = false;
        world.RunFor(Retries);
        Assert.Equal("new", sites.Ask("w1", "orders", "retried", new SmrQuery(new GetStage(), ReadConsistency.Local)));

        sites.Promote(TwoSites.West);
        sites.Operate(TwoSites.West, static site => site.Resume());
        var region = sites.On("w1").Region("orders");
        var work = Assert.Single(world.RunUntil(region.GetSetAsideWork(), Retries).Value!.Work);
        Assert.True(world.RunUntil(region.RetrySetAsideWork("aside", work.Name), Retries).Value);
        world.RunFor(TimeSpan.FromSeconds(30));

        Assert.Equal("charged", sites.Ask("w1", "orders", "aside", new GetStage()));
        Assert.Equal("charged", sites.Ask("w1", "orders", "retried", new GetStage()));
        Assert.Equal(2, _invoices.Calls);
    });

    [Theory]
    [InlineData(6, false, "is set aside")]
    [InlineData(7, false, "is set aside")]
    [InlineData(5, false, "is retried in 30 s")]
    [InlineData(0, true, "is set aside")]
    public void Failed_timer_is_set_aside_after_its_retries_or_if_stuck(int earlier, bool isStuck, string words)
    {
        var command = new Protocol.Serialization.FailedWorkCodec { Id = "a", Key = "t", Attempts = earlier }.Write();
        var attempt = new FailedAttempt(command, "", 0, 0) { IsStuck = isStuck };

        var kept = new FailedWorkKeeper().Keep(new AggregateTimer("a", new Due(false), "t", IsPeriodic: false), attempt)!;

        Assert.Contains(words, kept.Description, StringComparison.Ordinal);
        Assert.NotEmpty(kept.Change);
    }

    private static GroupStatus LeaderOf(SimulatedRegion region) =>
        region.Refs.Select(at => region.StatusOf(1, at.Node)).Single(static status => status.Role == "Leader");

    private static IReadOnlyList<SetAsideWork> List(SimulatedRegion region) =>
        region.RunAdmin(static client => client.GetSetAsideWork()).Work;

    private static string StageOf(SimulatedRegion region, string id) => region.Ask<string>(id, new GetStage());

    private SimulatedRegion Start(SimulatedWorld world, string settings = "") =>
        new SimulatedRegion(world, 3, $"shards = 1, group.effects.max-attempts = 1\n{settings}")
        {
            Aggregate = Props.Create<Purchase>(_invoices),
            Effects = Props.Create<Cashier>(_invoices),
        }.StartAll();

    internal sealed record Begin(Work Work);

    internal sealed record Due(bool IsRefused);

    internal sealed record Charge(bool Fails);

    internal sealed record Charged;

    internal sealed record Moved(string Stage);

    internal sealed record GetStage;

    internal sealed class Invoices
    {
        public bool IsDown { get; set; } = true;

        public int Calls { get; set; }

        public Dictionary<string, int> Tries { get; } = [];
    }

    internal sealed class Cashier(Invoices invoices) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            invoices.Calls++;
            Sender.Tell(message is EffectCall { Message: Charge { Fails: true } } ? new Status.Failure(new IOException()) : new Charged());
        }
    }

    internal sealed class Purchase : Aggregate<Moved>
    {
        private readonly Invoices _invoices;

        public Purchase(Invoices invoices)
            : base(new Moved("new"))
        {
            _invoices = invoices;
            Command<Begin>((_, begin) => Run(begin.Work));
            Command<Due>((_, due) => Move("due", due.IsRefused));
            Command<Charged>((_, _) => Move("charged"));
            Command<EffectGivenUp>((_, givenUp) => Move($"gave up {givenUp.Message.GetType().Name}"));
            Event<Moved>(static (_, moved) => moved);
            Query<GetStage>(static state => state.Stage);
        }

        private Decision<Moved> Run(Work work)
        {
            var wasActive = Timers.IsTimerActive("t");
            switch (work)
            {
                case Work.Timer or Work.RefusedTimer:
                    Timers.StartSingleTimer("t", new Due(work == Work.RefusedTimer), TimeSpan.FromSeconds(1));
                    break;
                case Work.PeriodicTimer:
                    Timers.StartPeriodicTimer("t", new Due(IsRefused: false), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(40));
                    break;
                case Work.Effect or Work.FailedEffect:
                    Effects.Run(new Charge(work == Work.FailedEffect));
                    break;
                case Work.Cancel:
                    Timers.Cancel("t");
                    break;
                case Work.CancelAll:
                    Timers.CancelAll();
                    break;
                default:
                    return Persist(new Moved("ended")).End().Reply(wasActive);
            }

            return Reply(wasActive);
        }

        private Decision<Moved> Move(string stage, bool isRefused = false)
        {
            _invoices.Tries[Id] = _invoices.Tries.GetValueOrDefault(Id) + 1;
            return isRefused ? Refuse("no") : _invoices.IsDown ? throw new IOException("No invoice.") : Persist(new Moved(stage));
        }
    }
}
