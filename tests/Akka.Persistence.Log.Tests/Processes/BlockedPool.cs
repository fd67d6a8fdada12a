using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log.Tests.Contracts;

namespace Akka.Persistence.Log.Tests.Processes;

/// <summary>An actor persists while the application blocks every thread of .NET's pool.</summary>
internal static class BlockedPool
{
    private const int Events = 50;

    /// <summary>Returns a summary of how many events were persisted.</summary>
    public static string Run(string folder)
    {
        using var persisted = new SemaphoreSlim(0);
        var system = ActorSystem.Create(
            "blocked", ConfigurationFactory.ParseString(Configurations.Log(folder)).WithFallback(LogPersistence.DefaultConfig));
        var actor = system.ActorOf(Props.Create(() => new Writer(persisted)).WithDispatcher("akka.persistence.log.dispatcher"));
        actor.Tell("one, to be sure that it is there");
        persisted.Wait();

        var threads = Environment.ProcessorCount;
        ThreadPool.SetMinThreads(threads, threads);
        ThreadPool.SetMaxThreads(threads, threads);
        using var blocked = new CountdownEvent(threads);
        for (var i = 0; i < threads; i++)
        {
            ThreadPool.UnsafeQueueUserWorkItem(_ =>
            {
                blocked.Signal();
                Thread.Sleep(Timeout.Infinite);
            }, null);
        }

        blocked.Wait();
        var count = 0;
        for (; count < Events; count++)
        {
            actor.Tell(count);
            if (!persisted.Wait(TimeSpan.FromSeconds(20)))
                break;
        }

        return $"{count} of {Events}";
    }

    private sealed class Writer(SemaphoreSlim persisted) : UntypedPersistentActor
    {
        public override string PersistenceId => "writer";

        protected override void OnCommand(object message) => Persist($"{message}", _ => persisted.Release());

        protected override void OnRecover(object message)
        {
        }
    }
}
