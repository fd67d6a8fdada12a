using Akka.Actor;
using Akka.Dispatch;

namespace Akka.Remote.Sockets.Loops;

/// <summary>
/// Lets dispatchers run their tasks on the event loops of an actor system's socket transport. Each method returns false if the caller must
/// run the task on its own threads: with another transport, and before and after this one runs. Thread-safe.
/// </summary>
internal sealed class EventLoops : IExtension
{
    /// <summary>The number of waiting tasks from which a loop passes new ones to an idle loop.</summary>
    public const int ShareFrom = 8;

    private EventLoop[] _loops = [];

    public static EventLoops Of(ActorSystem system) => system.WithExtension<EventLoops, Provider>();

    /// <summary>Offers the loops of a transport. If an actor system has several socket transports, the first one counts.</summary>
    public void Offer(EventLoop[] loops) => Interlocked.CompareExchange(ref _loops, loops, []);

    /// <summary>Queues a task that does not block. It stays on the calling loop, unless that loop has a backlog.</summary>
    /// <param name="task">The task.</param>
    /// <param name="maxAhead">See <see cref="StageQueue.Enqueue"/>.</param>
    public bool TryRun(IRunnable task, int maxAhead = int.MaxValue)
    {
        var loops = Volatile.Read(ref _loops);
        if (loops.Length == 0)
            return false;
        var target = CurrentOf(loops) ?? loops[0];
        if (target.Queue.Count >= ShareFrom)
            target = Array.Find(loops, static loop => loop.Queue.IsBlocked) ?? target;
        return target.Queue.TryAdd(LoopStage.Actors, new LoopTask(task, Policy: null), maxAhead);
    }

    /// <summary>
    /// Queues a task that may be slow on the calling loop, which runs it or offloads it according to the policy. Any other caller gets
    /// false, because it has to wake a thread anyway.
    /// </summary>
    public bool TryRunInline(IRunnable task, LoopStage stage, InlinePolicy policy) =>
        CurrentOf(Volatile.Read(ref _loops)) is { } loop && loop.Queue.TryAdd(stage, new LoopTask(task, policy));

    // The calling thread may belong to another actor system in the same process.
    private static EventLoop? CurrentOf(ReadOnlySpan<EventLoop> loops)
    {
        var current = EventLoop.Current;
        foreach (var loop in loops)
        {
            if (loop == current)
                return loop;
        }

        return null;
    }

    private sealed class Provider : ExtensionIdProvider<EventLoops>
    {
        public override EventLoops CreateExtension(ExtendedActorSystem system) => new();
    }
}
