using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Runtime.Timers;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests the per-actor timers.</summary>
public sealed class ActorTimersTests() : ActorSystemTest(
    $"akka {{ loglevel = WARNING, scheduler.implementation = \"{typeof(ManualScheduler).AssemblyQualifiedName}\" }}")
{
    private const string End = "end";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task Timer_delivers_its_message_with_the_actor_itself_as_sender() => await Expect(
        (timers, pass) =>
        {
            timers.StartSingleTimer("key", "rung", Second);
            timers.StartSingleTimer("at once", "is due already", -Second);
            Assert.True(timers.IsTimerActive("key"));
            pass(Second);
        },
        "is due already",
        "rung");

    [Fact]
    public async Task Restarted_timer_discards_the_message_already_in_the_mailbox() => await Expect(
        (timers, pass) =>
        {
            timers.StartSingleTimer("key", "of the past", Second);
            pass(Second);
            timers.StartSingleTimer("key", "of the present", Second);
            pass(Second);
        },
        "of the present");

    [Fact]
    public async Task Canceled_timer_discards_the_message_already_in_the_mailbox() => await Expect((timers, pass) =>
    {
        timers.StartSingleTimer("one", "called off", Second);
        timers.StartSingleTimer("another", "called off with all", Second);
        pass(Second);
        timers.Cancel("one");
        timers.Cancel("none");
        Assert.True(timers.IsTimerActive("another"));
        timers.CancelAll();
        Assert.False(timers.IsTimerActive("another"));
    });

    [Fact]
    public async Task Signals_of_different_enums_with_the_same_value_are_separate_timers() => await Expect(
        (timers, pass) =>
        {
            timers.StartSingleTimer(DayOfWeek.Sunday, Second);
            timers.StartSingleTimer(SeekOrigin.Begin, Second);
            timers.Cancel(SeekOrigin.Begin);
            Assert.True(timers.IsTimerActive(DayOfWeek.Sunday));
            Assert.False(timers.IsTimerActive(SeekOrigin.Begin));
            pass(Second);
        },
        nameof(DayOfWeek.Sunday));

    [Fact]
    public async Task Canceled_timer_releases_its_key_and_message_before_it_is_due() => await Expect((timers, _) =>
    {
        var state = StartWithNewObject(timers);
        timers.CancelAll();

        GC.Collect();

        Assert.False(state.IsAlive);
    });

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference StartWithNewObject(ActorTimers timers)
    {
        var state = new object();
        timers.StartSingleTimer(state, state, TimeSpan.FromHours(1));
        return new WeakReference(state);
    }

    /// <summary>Runs a script inside an actor and expects the messages that the actor then receives. The script can advance time.</summary>
    private async Task Expect(Action<ActorTimers, Action<TimeSpan>> script, params string[] messages)
    {
        var owner = Sys.ActorOf(Props.Create(() => new Owner(TestActor)));
        owner.Tell(script);

        foreach (var message in messages)
            await ExpectMsgAsync((message, owner), WaitTimeout);
        await ExpectMsgAsync((End, owner), WaitTimeout);
    }

    private sealed class Owner : TimerActor
    {
        private readonly IActorRef _witness;

        public Owner(IActorRef witness) => _witness = witness;

        protected override void OnReceive(object message)
        {
            if (message is not Action<ActorTimers, Action<TimeSpan>> script)
            {
                _witness.Tell((message.ToString(), Sender));
                return;
            }

            script(Timers, ((TestScheduler)Context.System.Scheduler).Advance);
            Self.Tell(End);
        }
    }
}
