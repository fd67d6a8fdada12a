using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Projections;
using Akka.Smr.Calls;

using static System.FormattableString;

namespace Akka.Smr.Benchmarks.Histories;

/// <summary>A region of one shard on one node in this process, which is filled with many events. A folder's earlier events stay.</summary>
internal sealed class FilledRegion(ActorSystem system) : IAsyncDisposable
{
    /// <summary>The number of events of a spread aggregate, and the most of any other.</summary>
    public const int EventsPerAggregate = 100;

    /// <summary>The number of aggregates whose events <see cref="Fill"/> spreads evenly among all that it adds.</summary>
    public const int SpreadAggregates = 100;

    private const int CommandsInFlight = 32;

    public Smr Smr => Smr.Get(system);

    public AggregateClient Client => Smr.Aggregates(NodeConfiguration.Region);

    /// <summary>Starts the region on the embedded journal, and waits until it serves.</summary>
    /// <param name="folder">The folder of its data.</param>
    /// <param name="settings">Lines of HOCON that begin with "akka.", and take precedence.</param>
    public static async Task<FilledRegion> Start(string folder, params string[] settings)
    {
        Directory.CreateDirectory(folder);
        var port = FreePorts.Take(1)[0];
        string[] own =
        [
            .. NodeConfiguration.Journal("log"), .. NodeConfiguration.Transport("sockets"), NodeConfiguration.FixedShards,
            NodeOptions.WithShards(1), $"akka.smr.regions.{NodeConfiguration.Region}.replicas = 1", "akka.actor.provider = remote",
        ];
        var options = new NodeOptions(NodeKind.Wallets, "n1", port, Invariant($"n1={port}"), folder, Joins: false, own);
        var configuration = ConfigurationFactory.ParseString(string.Join('\n', settings)).WithFallback(NodeConfiguration.Of(options));
        var region = new FilledRegion(ActorSystem.Create(NodeOptions.SystemName, configuration));
        region.Smr.StartAggregates(NodeConfiguration.Region, Props.Create<Savings>());
        while (!(await region.Client.Query<long>("any", new GetBalance())).IsDone || (await region.Shard.Status()).FeatureLevel < 10)
            await Task.Delay(TimeSpan.FromMilliseconds(100));
        return region;
    }

    private SmrClient Shard => Smr.Client($"{NodeConfiguration.Region}.1");

    /// <summary>Returns the id of a spread aggregate of the fill that ends at a number of events.</summary>
    public static string SpreadId(long upTo, int number) => Invariant($"spread-{upTo}-{number}");

    public async Task<long> CountEvents() => (await Shard.FeedRange(count: 0, default)).Last;

    /// <summary>
    /// Grows the region from one number of events to another. It continues an interrupted fill. Between two events of the spread
    /// aggregates, new aggregates get all their events with one command.
    /// </summary>
    public async Task Fill(long from, long upTo)
    {
        const int Steps = SpreadAggregates * EventsPerAggregate;
        var (present, eventsPerStep, clock) = (await CountEvents(), Math.Max(1, (upTo - from) / Steps), Stopwatch.StartNew());
        if (present >= upTo)
            return;
        var running = new Queue<Task<AggregateResult<long>>>();
        for (var step = (present - from + eventsPerStep - 1) / eventsPerStep; step < Steps; step++)
        {
            await Send(SpreadId(upTo, (int)(step % SpreadAggregates)), 1);
            for (var left = eventsPerStep - 1; left > 0; left -= EventsPerAggregate)
                await Send(Invariant($"other-{upTo}-{step}-{left}"), (int)Math.Min(left, EventsPerAggregate));
        }

        while (running.Count > 0)
            await Complete();
        Console.WriteLine(Invariant($"The region has grown to {await CountEvents():n0} events in {clock.Elapsed.TotalSeconds:0} s."));

        async Task Send(string id, int events)
        {
            running.Enqueue(Client.Execute<long>(id, new Save(events)));
            if (running.Count == CommandsInFlight)
                await Complete();
        }

        async Task Complete()
        {
            if (await running.Dequeue() is { IsDone: false } failed)
                throw new InvalidOperationException($"{failed}");
        }
    }

    public async ValueTask DisposeAsync() => await system.Terminate();
}

/// <summary>Persists a number of deposits, and replies with the balance.</summary>
internal sealed record Save(int Events);

internal sealed record GetBalance;

internal sealed class Savings : Aggregate<long>
{
    public Savings()
    {
        Command<Save>((_, save) => Persist(Enumerable.Repeat(new Deposited(1), save.Events)).Reply(static balance => balance));
        Event<Deposited>(static (balance, deposited) => balance + deposited.Amount);
        Query<GetBalance>(static balance => balance);
    }
}
