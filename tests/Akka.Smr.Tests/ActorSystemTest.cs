using Akka.Actor;
using Akka.Configuration;

namespace Akka.Smr.Tests;

/// <summary>Base class for tests with an actor system. Akka.TestKit's own timeouts of a few seconds can expire on a busy machine.</summary>
public abstract class ActorSystemTest(Config? config = null) : Akka.TestKit.Xunit2.TestKit(config?.WithFallback(Timeouts) ?? Timeouts)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    private static Config Timeouts => """
        akka.logger-startup-timeout = 30 s
        akka.test { single-expect-default = 30 s, default-timeout = 30 s, filter-leeway = 30 s, startup-timeout = 30 s }
        """;

    /// <summary>The clock of a system that is configured with <see cref="PausableScheduler.Selection"/>.</summary>
    private protected PausableScheduler Clock => (PausableScheduler)Sys.Scheduler;

    /// <summary>Polls until the condition is true. Akka.NET's own interval is a tenth of the timeout.</summary>
    protected void AwaitCondition(Func<bool> condition, TimeSpan? timeout = null) => AwaitCondition(condition, timeout, Interval);

    /// <summary>
    /// Runs an action on an actor's thread, after the messages in its mailbox. A change of the clock then never falls between the actor's
    /// reading the time and starting a timer.
    /// </summary>
    protected void RunBetweenMessages(IActorRef actor, Action action)
    {
        var probe = CreateTestProbe();
        actor.Tell(new Identify(1), new InterceptingRef(probe.Ref, action));
        probe.ExpectMsg<ActorIdentity>();
    }

    protected override void AfterAll()
    {
        // The shutdown needs timers.
        (Sys.Scheduler as PausableScheduler)?.Resume();
        base.AfterAll();
    }

    private sealed class InterceptingRef(IActorRef receiver, Action action) : MinimalActorRef
    {
        public override ActorPath Path => receiver.Path;

        public override IActorRefProvider Provider => ((IInternalActorRef)receiver).Provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            action();
            receiver.Tell(message, sender);
        }
    }
}
