using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Smr.Persistence.Tests.Support;

/// <summary>A real actor system whose journal has one member, with its data in a temporary folder.</summary>
internal sealed class SingleNode : IAsyncDisposable
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly TemporaryFolder _folder = new();

    /// <summary>Starts the node. The function receives the folder, and its settings take precedence.</summary>
    public SingleNode(Func<string, string>? more = null) => System = ActorSystem.Create(
        "single", ConfigurationFactory.ParseString(more?.Invoke(Folder) ?? "").WithFallback(Configuration(Folder)));

    public ActorSystem System { get; }

    public string Folder => _folder.Path;

    public SmrReadJournal Queries => System.ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier);

    public static string Configuration(string folder) => $$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          extensions = ["Akka.Smr.Persistence.ReplicatedJournalProvider, Akka.Smr.Persistence"]
          persistence {
            log.folder = "{{folder.Replace('\\', '/')}}"
            journal.plugin = "akka.persistence.journal.smr"
            snapshot-store.plugin = "akka.persistence.snapshot-store.smr"
          }
        }
        """;

    /// <summary>Starts a persistent actor and waits for its recovery.</summary>
    public async Task<Incarnation> Start(string id)
    {
        var actor = new Incarnation(System, id);
        await actor.Recovered.WaitAsync(Timeout);
        return actor;
    }

    /// <summary>Runs a query to its end.</summary>
    public async Task<IReadOnlyList<T>> All<T>(Source<T, NotUsed> query) =>
        await query.RunWith(Sink.Seq<T>(), System.Materializer()).WaitAsync(Timeout);

    public async ValueTask DisposeAsync()
    {
        await System.Terminate();
        _folder.Dispose();
    }
}
