using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Smr.Hosting.Tests.ExistingCluster;

/// <summary>An ordinary application of four nodes in this process, with a network and a database of its own.</summary>
/// <param name="hasGroups">True if the workers also run a replicated actor and a region.</param>
internal sealed class Shop(bool hasGroups) : IAsyncDisposable
{
    private const int NodeCount = 4;
    private const int MaxNoteLength = 300;

    // A lost message is never answered, so each request is repeated.
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<int, ShopNode> _nodes = [];
    private readonly ConcurrentQueue<string> _notes = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    /// <summary>The ids of the carts. Only the first gets further messages, so only Cluster.Sharding restarts the others.</summary>
    public static IReadOnlyList<string> Carts { get; } = ["ann", "bob", "cid", "dan", "eve", "fay"];

    public bool HasGroups => hasGroups;

    public PartitionedNetwork Network { get; } = new(NodeCount);

    public ShopDatabase Database { get; } = new();

    public ShopActivity Activity { get; } = new();

    /// <summary>The steps and the nodes' warnings, to explain a failure.</summary>
    public IEnumerable<string> Notes => _notes;

    /// <summary>The sorted names of the running carts and singletons.</summary>
    public string Running => string.Join(' ', Activity.Running.Values.Order(StringComparer.Ordinal));

    public ShopNode this[int node] => _nodes[node];

    private ShopNode FrontEnd => _nodes[ShopNode.FrontEnd];

    public string AddressOf(int node) => $"akka.tcp://shop@127.0.0.1:{Network.PublicPortOf(node)}";

    public void Note(string text) => _notes.Enqueue($"{_clock.Elapsed.TotalSeconds:F1} {text[..Math.Min(text.Length, MaxNoteLength)]}");

    /// <summary>Starts or restarts nodes.</summary>
    public async Task Start(params IEnumerable<int> nodes)
    {
        foreach (var node in nodes)
        {
            if (_nodes.TryRemove(node, out var former))
                await former.DisposeAsync();
            _nodes[node] = await Task.Run(() => ShopNode.Start(node, this));
            Note($"Node {node} has started.");
        }
    }

    public Task UntilOneCluster() => Polling.Until(
        "every node sees all nodes up",
        () => Task.FromResult(_nodes.Values.Select(static node => $"{node.CountReachable()}").ToArray()),
        static counts => counts.All(static count => count == $"{NodeCount}"));

    /// <summary>Waits until each cart and the singleton run exactly once.</summary>
    public Task UntilAllRun()
    {
        var expected = string.Join(' ', Carts.Append("billing").Order(StringComparer.Ordinal));
        return Polling.Until($"{expected} run", () => Task.FromResult(Running), running => running == expected);
    }

    /// <summary>Adds an item, and returns all items of the cart.</summary>
    public Task<string> Add(string cart, string item) =>
        Insist<string>(FrontEnd.Get<Cart>(), new ShardingEnvelope(cart, new AddItem(item)));

    public Task<string> AskSingleton(string message) => Insist<string>(FrontEnd.Get<Billing>(), message);

    public void Publish(object message) => DistributedPubSub.Get(FrontEnd.System).Mediator.Tell(new Publish(Subscriber.Topic, message));

    /// <summary>Repeats a message until the subscribers of all workers have received it.</summary>
    public Task PublishToAll(string message) => Polling.Until($"all subscribers have received {message}", () =>
    {
        Publish(message);
        return ShopNode.Workers.All(node => Activity.Received.Contains((node, message)));
    });

    /// <summary>Returns the sorted events of the journal, except those of Cluster.Sharding.</summary>
    public Task<string> QueryEvents() => Retry("the query succeeds", async () =>
    {
        var events = await PersistenceQuery.Get(FrontEnd.System).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier)
            .CurrentAllEvents(Offset.NoOffset()).RunWith(Sink.Seq<EventEnvelope>(), FrontEnd.System.Materializer())
            .WaitAsync(Polling.DefaultTimeout);
        return string.Join(' ', events.Where(static one => !one.PersistenceId.Contains("/sharding/", StringComparison.Ordinal))
            .Select(static one => $"{one.PersistenceId}/{one.SequenceNr}/{(one.Event as ItemAdded)?.Item}").Order(StringComparer.Ordinal));
    });

    /// <summary>Deposits 1 in the replicated actor and in an aggregate, and returns their balances.</summary>
    public Task<Balance[]> DepositInGroups(int node, string key)
    {
        var deposit = new SmrKeyedCommand(new Deposit(1), key);
        return Task.WhenAll(
            Insist<Balance>(this[node].Get<Account>(), deposit),
            Insist<Balance>(this[node].Get<Wallet>(), new ShardingEnvelope("ann", deposit)));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Values.Select(static node => node.DisposeAsync().AsTask()));
        Network.Dispose();
        Database.Dispose();
    }

    private static Task<T> Insist<T>(IActorRef actor, object message) =>
        Retry($"{actor.Path.Name} answers {message}", () => actor.Ask<T>(message, AttemptTimeout));

    private static async Task<T> Retry<T>(string expected, Func<Task<T>> attempt)
    {
        var outcome = await Polling.Until(
            expected,
            async () =>
            {
                var task = attempt();
                await ((Task)task).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return task.IsCompletedSuccessfully ? await task : (object?)task.Exception;
            },
            static outcome => outcome is T);
        return (T)outcome!;
    }
}
