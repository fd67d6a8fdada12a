using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Testing;
using BenchmarkDotNet.Attributes;

namespace Akka.Smr.Benchmarks.Micro;

/// <summary>
/// Measures a command to one of a shard's 10,000 aggregates, from serialized command to serialized reply, with one event published to the
/// feed. Everything is serialized as JSON.
/// </summary>
public class AggregateBenchmarks
{
    private const int Aggregates = 10_000;
    private const int Commands = 16 * 1024;

    private ActorSystem _system = null!;
    private InMemoryShard _shard = null!;
    private ReadOnlyMemory<byte>[] _commands = [];

    /// <summary>The number of active aggregates. A command to any other aggregate must activate it and passivate another one.</summary>
    [Params(1_000, Aggregates)]
    public int Awake { get; set; }

    /// <summary>
    /// True to decide each command as a leader does and then apply the decision as a follower does. False to run it as a logged command.
    /// </summary>
    [Params(true, false)]
    public bool Decides { get; set; }

    [GlobalSetup]
    public void Setup()
    {
        _system = ActorSystem.Create("micro", "akka.loglevel = WARNING");
        _shard = new InMemoryShard(_system, Props.Create<Counter>(), new ShardOptions { MaxActive = Awake }) { Decides = Decides };
        for (var i = 0; i < Aggregates; i++)
            _shard.Run(new AggregateCommand($"counter-{i}", new Count(i)));
        var random = new Random(1);
        _commands = [.. Enumerable.Range(0, Commands).Select(
            _ => (ReadOnlyMemory<byte>)_shard.Encode(new AggregateCommand($"counter-{random.Next(Aggregates)}", new Count(1))))];
    }

    [GlobalCleanup]
    public void Cleanup() => _system.Terminate().Wait();

    [Benchmark(OperationsPerInvoke = Commands)]
    public void Command()
    {
        foreach (var command in _commands)
            _shard.Run(command);

        // Drains the new events, which a replica would store.
        _shard.Runner.Versions.ScheduledWork.Feed.TakeUpdate();
    }

    private sealed record Count(int By);

    private sealed record Counted(int By);

    private sealed record Sum(long Value);

    private sealed class Counter : Aggregate<Sum>
    {
        public Counter()
        {
            Command<Count>((_, c) => Persist(new Counted(c.By)).Reply(sum => sum.Value));
            Event<Counted>((sum, e) => new Sum(sum.Value + e.By));
        }
    }
}
