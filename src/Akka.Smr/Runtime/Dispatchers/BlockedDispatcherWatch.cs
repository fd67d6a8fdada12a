using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;

namespace Akka.Smr.Runtime.Dispatchers;

/// <summary>
/// Warns if all threads of one of Akka.NET's own dispatchers are blocked. Akka.NET runs those on the thread pool, which would add threads.
/// The defaults give them a fixed number, so code that blocks there can stop a node that has worked without them.
/// </summary>
internal sealed class BlockedDispatcherWatch(MessageDispatcher dispatcher, Action<string> warn)
{
    // A single missed check may be a pause of the whole process.
    private const int ToleratedChecks = 2;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private int _unansweredChecks;

    /// <summary>Watches the dispatchers of internal actors and of remoting, unless the application has chosen their threads.</summary>
    public static void Start(ExtendedActorSystem system)
    {
        // The time of a test's scheduler can jump.
        if (system.Scheduler is not HashedWheelTimerScheduler)
            return;
        Start(system, "akka.actor.internal-dispatcher");
        if (system.Provider.DefaultAddress.Host is not null)
            Start(system, "akka.remote.default-remote-dispatcher");
    }

    /// <summary>Gives the dispatcher a task, or notes that the previous one has not run.</summary>
    public void Check()
    {
        var unanswered = Interlocked.Increment(ref _unansweredChecks);
        if (unanswered == 1)
        {
            dispatcher.Schedule(() => Volatile.Write(ref _unansweredChecks, 0));
        }
        else if (unanswered == ToleratedChecks + 1)
        {
            warn($"All threads of {dispatcher.Id} have been blocked or overloaded for {(ToleratedChecks * Interval).TotalSeconds} s. "
                + "Akka.Smr's defaults give it a fixed number of threads. Look for code that waits there, such as a serializer or a "
                + $"message extractor. Raise {dispatcher.Id}.dedicated-thread-pool.thread-count, or return to the thread pool with "
                + $"{dispatcher.Id}.executor = default-executor.");
        }
    }

    private static void Start(ExtendedActorSystem system, string id)
    {
        if (system.Dispatchers.Lookup(id) is not { Configurator: BlockingDispatcherConfigurator } dispatcher)
            return;
        var watch = new BlockedDispatcherWatch(dispatcher, warning => system.Log.Warning("{0}", warning));
        var timer = system.Scheduler.Advanced.ScheduleRepeatedlyCancelable(Interval, Interval, watch.Check);
        system.RegisterOnTermination(() => timer.Cancel());
    }
}
