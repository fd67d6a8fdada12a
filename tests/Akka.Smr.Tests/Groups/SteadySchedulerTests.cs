using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests the scheduler that replicas and proxies use.</summary>
public sealed class SteadySchedulerTests() : Akka.TestKit.Xunit2.TestKit("akka.loglevel = WARNING")
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(1);

    private IScheduler Scheduler => DedicatedThreadScheduler.Of(Sys);

    [Fact]
    public async Task What_is_due_first_rings_first_whenever_it_was_set()
    {
        Scheduler.ScheduleTellOnce(TimeSpan.FromHours(2), TestActor, "in two hours", ActorRefs.NoSender);
        Scheduler.ScheduleTellOnce(TimeSpan.FromHours(1), TestActor, "in an hour", ActorRefs.NoSender);
        Scheduler.ScheduleTellOnce(Soon, TestActor, "at once", TestActor);

        Assert.Equal("at once", await ExpectMsgAsync<string>(Patience));
        Assert.Equal(TestActor, LastSender);
    }

    [Fact]
    public async Task What_was_called_off_does_not_ring()
    {
        var calledOff = Scheduler.ScheduleTellOnceCancelable(TimeSpan.FromHours(1), TestActor, "called off", ActorRefs.NoSender);
        calledOff.Cancel();
        Scheduler.ScheduleTellOnce(TimeSpan.Zero, TestActor, "too late to call off", ActorRefs.NoSender, calledOff);
        Scheduler.ScheduleTellOnce(Soon, TestActor, "kept", ActorRefs.NoSender);

        Assert.Equal("kept", await ExpectMsgAsync<string>(Patience));
    }

    [Fact]
    public async Task What_repeats_rings_until_it_is_called_off_and_a_failure_ends_nothing()
    {
        Scheduler.Advanced.ScheduleOnce(TimeSpan.Zero, () => throw new InvalidOperationException("on purpose"));
        var often = Scheduler.ScheduleTellRepeatedlyCancelable(Soon, Soon, TestActor, "again", ActorRefs.NoSender);
        for (var i = 0; i < 3; i++)
            await ExpectMsgAsync("again", Patience);

        often.Cancel();
        Scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(5), TestActor, "last", ActorRefs.NoSender);

        await FishForMessageAsync<string>(message => message == "last", Patience);
        Assert.False(HasMessages);
    }

    [Fact]
    public async Task A_test_keeps_the_scheduler_that_it_chose()
    {
        using var system = ActorSystem.Create("chosen", $"akka.scheduler.implementation = \"{typeof(TestScheduler).AssemblyQualifiedName}\"");

        Assert.Same(system.Scheduler, DedicatedThreadScheduler.Of(system));

        await system.Terminate();
    }
}
