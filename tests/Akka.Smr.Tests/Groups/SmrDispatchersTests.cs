using Akka.Actor;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;
using Xunit;
using static Akka.Smr.Tests.Groups.StartTests;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests that no actor of the plugin runs on the .NET thread pool, which the application may block.</summary>
public class SmrDispatchersTests() : ActorSystemTest("""
    akka.loglevel = WARNING
    akka.persistence.journal { plugin = "akka.persistence.journal.inmem", inmem.replay-filter.mode = fail }
    akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
    akka.smr.group { allow-volatile-journal = on, request-timeout = 20 s }
    own-dispatcher { type = ForkJoinDispatcher, dedicated-thread-pool.thread-count = 1 }
    """)
{
    [Fact]
    public async Task Every_plugin_actor_runs_on_its_designated_dispatcher()
    {
        var smr = Smr.Get(Sys);
        var settings = GroupSettings.Create("asked", Sys.Settings.Config);
        await Serve(smr.Start("plain", Props.Create<Counter>()));
        await Serve(
            smr.Start(settings with { UseDispatcher = "own-dispatcher" }, Props.Create<Counter>().WithDispatcher("own-dispatcher")));

        var actors = SystemActors().Where(actor => actor.Path.Elements.Any(name => name.StartsWith("smr", StringComparison.Ordinal)))
            .ToArray();

        Assert.True(actors.Length > 10, $"Only these were found: {string.Join(", ", actors.Select(actor => actor.Path))}");
        Assert.All(actors, actor => Assert.Equal(ExpectedOf(actor.Path), ((ActorCell)actor.Underlying).Dispatcher.Id));
    }

    private static string ExpectedOf(ActorPath path) =>
        path.Elements.Any(name => name.Contains("asked", StringComparison.Ordinal)) ? "own-dispatcher"
        : path.Elements.Any(name => name.StartsWith("machine-", StringComparison.Ordinal)) ? SmrDispatchers.StateMachines
        : path.Name is GroupPaths.Batcher or GroupPaths.NodeLiveness ? $"{SmrDispatchers.Replicas}-long-turns"
        : SmrDispatchers.Replicas;

    private static async Task Serve(IActorRef group) => Assert.Equal(1, await group.Ask<int>(new Increment(1), TimeSpan.FromSeconds(20)));

    private List<ActorRefWithCell> SystemActors()
    {
        var found = new List<ActorRefWithCell>();
        var waiting = new Queue<IActorRef>([((ExtendedActorSystem)Sys).SystemGuardian]);
        while (waiting.TryDequeue(out var next))
        {
            if (next is not ActorRefWithCell actor)
                continue;
            found.Add(actor);
            foreach (var child in actor.Children)
                waiting.Enqueue(child);
        }

        return found;
    }
}
