using Akka.Actor;
using Akka.Smr.Runtime.Timers;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests the scheduler that replicas and proxies use.</summary>
public sealed class DedicatedThreadSchedulerTests() : ActorSystemTest("akka.loglevel = WARNING")
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(1);

    private IScheduler Scheduler => DedicatedThreadScheduler.Of(Sys);

    [Fact]
    public async Task Earliest_timer_fires_first_regardless_of_scheduling_order()
    {
        Scheduler.ScheduleTellOnce(TimeSpan.FromHours(2), TestActor, "in two hours", ActorRefs.NoSender);
        Scheduler.ScheduleTellOnce(TimeSpan.FromHours(1), TestActor, "in an hour", ActorRefs.NoSender);
        Scheduler.ScheduleTellOnce(Soon, TestActor, "at once", TestActor);

        Assert.Equal("at once", await ExpectMsgAsync<string>(WaitTimeout));
        Assert.Equal(TestActor, LastSender);
    }

    [Fact]
    public async Task Canceled_timer_does_not_fire()
    {
        var canceled = Scheduler.ScheduleTellOnceCancelable(TimeSpan.FromHours(1), TestActor, "called off", ActorRefs.NoSender);
        canceled.Cancel();
        Scheduler.ScheduleTellOnce(TimeSpan.Zero, TestActor, "too late to call off", ActorRefs.NoSender, canceled);
        Scheduler.ScheduleTellOnce(Soon, TestActor, "kept", ActorRefs.NoSender);

        Assert.Equal("kept", await ExpectMsgAsync<string>(WaitTimeout));
    }

    [Fact]
    public async Task Canceled_timers_release_their_messages_before_they_are_due_and_others_still_fire()
    {
        Scheduler.ScheduleTellOnce(TimeSpan.FromHours(1), TestActor, "at the head", ActorRefs.NoSender);
        Scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(200), TestActor, "kept", ActorRefs.NoSender);
        var messages = Enumerable.Range(0, 10_000).Select(_ =>
        {
            var message = new object();
            Scheduler.ScheduleTellOnceCancelable(TimeSpan.FromDays(1), TestActor, message, ActorRefs.NoSender).Cancel();
            return new WeakReference(message);
        }).ToList();

        GC.Collect();

        Assert.InRange(messages.Count(static message => message.IsAlive), 0, 2000);
        await ExpectMsgAsync("kept", WaitTimeout);
    }

    [Fact]
    public async Task Repeating_timer_fires_until_canceled_and_an_exception_does_not_stop_the_scheduler()
    {
        Scheduler.Advanced.ScheduleOnce(TimeSpan.Zero, () => throw new InvalidOperationException("on purpose"));
        var often = Scheduler.ScheduleTellRepeatedlyCancelable(Soon, Soon, TestActor, "again", ActorRefs.NoSender);
        for (var i = 0; i < 3; i++)
            await ExpectMsgAsync("again", WaitTimeout);

        often.Cancel();
        Scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(5), TestActor, "last", ActorRefs.NoSender);

        await FishForMessageAsync<string>(message => message == "last", WaitTimeout);
        Assert.False(HasMessages);
    }

    [Fact]
    public async Task Configured_custom_scheduler_is_not_replaced()
    {
        using var system = ActorSystem.Create(
            "chosen", $"akka.scheduler.implementation = \"{typeof(ManualScheduler).AssemblyQualifiedName}\"");

        Assert.Same(system.Scheduler, DedicatedThreadScheduler.Of(system));

        await system.Terminate();
    }
}
