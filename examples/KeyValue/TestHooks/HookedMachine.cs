using System.Collections.Concurrent;
using Akka.Actor;
using KeyValue.Store;

// This machine deliberately blocks, sends messages to actors, and keeps data outside its state.
#pragma warning disable SMR0004, SMR0005, SMR0008

namespace KeyValue.TestHooks;

/// <summary>The store with additional commands that misbehave.</summary>
internal sealed class HookedMachine : KeyValueMachine
{
    /// <summary>
    /// The log indexes at which a state machine in this process has already been killed. Its successors apply those entries normally.
    /// </summary>
    private static readonly ConcurrentDictionary<long, bool> KilledAt = new();

    /// <summary>State machines are denied <c>Self</c> for good reasons. This one bypasses the restriction in order to misbehave.</summary>
    private readonly IActorRef _self = ActorBase.Context.Self;

    public HookedMachine()
    {
        Command<Throw>((_, _) => throw new InvalidOperationException("the handler threw, as was ordered"));
        Command<Sleep>((entries, sleep) =>
        {
            // This command exists to test a handler that blocks its thread.
            Thread.Sleep(TimeSpan.FromMilliseconds(sleep.Milliseconds));
            return (entries, new Text(null));
        });
        Command<KillChild>((entries, _) =>
        {
            if (KilledAt.TryAdd(Apply.Index, true))
                _self.Tell(Kill.Instance);
            return (entries, new Text(null));
        });
    }
}
