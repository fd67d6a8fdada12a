using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Model.Health;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>A replicated actor sets aside the timers and results whose handlers throw, as a shard does.</summary>
[Trait("Clock", "Virtual")]
public sealed class FailedWorkOfActorTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public void Work_whose_handler_throws_survives_a_restart_and_runs_once_after_a_retry() => SimulatedWorld.Run(1, static world =>
    {
        var region = new SimulatedRegion(world, 1);
        var alarm = Start(region);
        Run(world, alarm, new Set("kept"), new Set("cancelled"), new Call());
        Assert.Equal((2, 1), CountsOf(world, alarm));
        Run(world, alarm, new Cancel("cancelled"));
        Assert.True(world.RunUntil(alarm.TakeSnapshot(), Patience).IsDone);
        Assert.Equal(2, world.RunUntil(alarm.RetrySetAsideWork(), Patience).Value);
        world.RunFor(TimeSpan.FromSeconds(1));
        region.Kill("n1");

        alarm = Start(region);
        Run(world, alarm, new Repair());
        Assert.Equal((1, 1), CountsOf(world, alarm));
        Assert.EndsWith("smr work retry alarm", world.RunUntil(alarm.Status(), Patience).Warning(), StringComparison.Ordinal);
        Assert.Equal(2, world.RunUntil(alarm.RetrySetAsideWork(), Patience).Value);
        world.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal("answer kept", world.RunUntil(alarm.Execute<string>(new Repair()), Patience).Value);
        Assert.True(world.RunUntil(alarm.Status(), Patience) is { ScheduledWorkFault: null, ScheduledWorkLoss: null });
    });

    [Fact]
    [Trait("Category", "Slow")]
    public void Actor_sets_aside_more_than_a_thousand_timers() => SimulatedWorld.Run(1, static world =>
    {
        var alarm = Start(new SimulatedRegion(world, 1));

        Run(world, alarm, [.. Enumerable.Range(0, 1100).Select(static number => new Set($"{number}"))]);

        Assert.Equal((1100, 0), CountsOf(world, alarm));
    });

    [Fact]
    public void Cancelling_all_timers_keeps_a_result_until_it_is_discarded() => SimulatedWorld.Run(1, static world =>
    {
        var alarm = Start(new SimulatedRegion(world, 1));
        Run(world, alarm, new Set("a"), new Call());
        Run(world, alarm, new Cancel(null));
        Assert.Equal((0, 1), CountsOf(world, alarm));

        Assert.Equal(1, world.RunUntil(alarm.DiscardSetAsideWork(), Patience).Value);
        world.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal((0, 0), CountsOf(world, alarm));
    });

    private static SmrClient Start(SimulatedRegion region)
    {
        var system = region.StartWithoutRegion("n1");
        var settings = RegionSettings.Create("orders", system.Settings.Config);
        var group = settings.Group with { Name = "alarm", Members = [settings.Members[0]] };
        Smr.Get(system).Start(group, Props.Create<Alarm>(), Props.Create<Caller>());
        return Smr.Get(system).Client("alarm");
    }

    private static void Run(SimulatedWorld world, SmrClient alarm, params object[] commands)
    {
        foreach (var command in commands)
            Assert.True(world.RunUntil(alarm.Execute<string>(command), Patience).IsDone);
        world.RunFor(TimeSpan.FromSeconds(3));
    }

    private static (int Timers, int Results) CountsOf(SimulatedWorld world, SmrClient alarm)
    {
        var status = world.RunUntil(alarm.Status(), Patience);
        return (status.SetAsideTimers, status.SetAsideResults);
    }

    internal sealed record Set(string Key);

    internal sealed record Cancel(string? Key);

    internal sealed record Call;

    internal sealed record Ring(string Text);

    internal sealed record Repair;

    internal sealed record Bell(bool Works, string Rung);

    internal sealed class Caller : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(new Ring("answer"));
    }

    internal sealed class Alarm : StateMachineActor<Bell>
    {
        public Alarm()
            : base(new Bell(false, ""))
        {
            Command<Set>((bell, set) =>
            {
                Timers.StartSingleTimer(set.Key, new Ring(set.Key), TimeSpan.FromSeconds(1));
                return (bell, "");
            });
            Command<Cancel>((bell, cancel) =>
            {
                if (cancel.Key is null)
                    Timers.CancelAll();
                else
                    Timers.Cancel(cancel.Key);
                return (bell, "");
            });
            Command<Call>((bell, call) =>
            {
                Effects.Run(call);
                return (bell, "");
            });
            Command<Ring>(static (bell, ring) => bell.Works
                ? (bell with { Rung = $"{bell.Rung} {ring.Text}".Trim() }, "")
                : throw new InvalidOperationException("The bell is broken."));
            Command<Repair>(static (bell, _) => (bell with { Works = true }, bell.Rung));
            Snapshot(static bell => bell, static bell => bell);
        }
    }
}
