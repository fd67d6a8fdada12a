using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures the effects per second of one shard, on one node and in memory, so that no disk hides their cost. Each result starts another
/// effect, so the number of pending ones is constant. The workers answer at once, or after a saga's step, which persists an event in
/// another region.
/// </summary>
internal static class EffectsBenchmark
{
    public const string StepRegion = "steps";

    private const int Aggregates = 100;
    private const int MaxEffectsOfCommand = 250;

    private static readonly Variant[] OfActors =
    [
        new("actor", Props.Create<Worker>(), static (effects, _) => effects.Run(new Ping())),
        new("actor-step", Props.Create<StepWorker>(), static (effects, id) => effects.Run(new Step(id))),
    ];

    /// <summary>Measures the effect actors, and then the other variants.</summary>
    public static async Task Run(string[] args, params Variant[] others)
    {
        var options = new Options(args, "pending", "rows", "runs", "seconds", "warm-up");
        Console.WriteLine($"{"effects",-12}{"pending",10}{"per second",14}{"least",10}{"most",10}");
        foreach (var variant in OfActors.Concat(others).Where(variant => options.IsWanted(variant.Name)))
        {
            foreach (var pending in options.Numbers("pending", 100, 100_000))
            {
                var rates = await Measure(variant, pending, options);
                Console.WriteLine($"{variant.Name,-12}{pending,10:N0}{rates[rates.Count / 2],14:N0}{rates[0],10:N0}{rates[^1],10:N0}");
            }
        }
    }

    /// <summary>Returns the rates of the rounds, in ascending order.</summary>
    private static async Task<List<double>> Measure(Variant variant, int pending, Options options)
    {
        var system = ActorSystem.Create("bench", ConfigurationFactory.ParseString("""
            akka.loglevel = ERROR
            akka.persistence.journal.plugin = akka.persistence.journal.inmem
            akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem
            akka.smr.regions.pings {
              shards = 1
              growth { split-above-bytes = 0, split-above-commands = 0 }
              group { allow-volatile-journal = on, request-timeout = 60 s }
            }
            akka.smr.regions.steps = ${akka.smr.regions.pings}
            """).WithFallback(SmrDefaults.Config));
        var smr = Smr.Get(system);
        var results = new Counter();
        smr.StartAggregates(StepRegion, Props.Create<Stepper>());
        var pinger = typeof(Pinger<>).MakeGenericType(variant.Result ?? typeof(Pong));
        smr.StartAggregates("pings", Props.Create(pinger, variant, results), effects: variant.Effects);
        var perCommand = Math.Clamp(pending / Aggregates, 1, MaxEffectsOfCommand);
        for (var command = 0; command * perCommand < pending; command++)
            (await smr.Aggregates("pings").Execute($"{command % Aggregates}", new Begin(perCommand))).ValueOrThrow();

        await Task.Delay(options.Seconds("warm-up", 6));
        List<double> rates = [];
        for (var round = 0; round < options.Number("runs", 5); round++)
        {
            var (start, before) = (Stopwatch.GetTimestamp(), results.Value);
            await Task.Delay(options.Seconds("seconds", 2));
            rates.Add((results.Value - before) / Stopwatch.GetElapsedTime(start).TotalSeconds);
        }

        await system.Terminate();
        rates.Sort();
        return rates;
    }

    /// <param name="Name">The name of the row.</param>
    /// <param name="Effects">Answers each effect; null if the product does.</param>
    /// <param name="Start">Starts one effect for the aggregate with the given id.</param>
    /// <param name="Result">The type of the answers, if it is not <see cref="Pong"/>.</param>
    internal sealed record Variant(string Name, Props? Effects, Action<AggregateEffects, string> Start, Type? Result = null);

    internal sealed record Begin(int Count);

    internal sealed record Ping;

    internal sealed record Pong;

    internal sealed record Step(string Id);

    internal sealed class Counter
    {
        private long _value;

        public long Value => Interlocked.Read(ref _value);

        public void Add() => Interlocked.Increment(ref _value);
    }

    internal sealed class Pinger<TResult> : Aggregate<Begin>
        where TResult : class
    {
        public Pinger(Variant variant, Counter results)
            : base(new Begin(0))
        {
            Command<Begin>((_, begin) =>
            {
                for (var i = 0; i < begin.Count; i++)
                    variant.Start(Effects, Id);
                return Persist(begin);
            });
            Command<TResult>((_, _) =>
            {
                results.Add();
                variant.Start(Effects, Id);
                return Reply(null);
            });
            Event<Begin>(static (_, begin) => begin);
        }
    }

    internal sealed class Stepper : Aggregate<Begin>
    {
        public Stepper()
            : base(new Begin(0))
        {
            Command<Step>((_, _) => Persist(new Pong()));
            Event<Pong>(static (state, _) => new Begin(state.Count + 1));
        }
    }

    internal sealed class StepWorker : ReceiveActor
    {
        public StepWorker() => ReceiveAsync<EffectCall>(async call =>
        {
            var step = (Step)call.Message;
            var result = await Smr.Get(Context.System).Aggregates(StepRegion).Execute(step.Id, step, new() { Key = call.Key });
            Sender.Tell(result.IsDone ? new Pong() : new Status.Failure(new InvalidOperationException(result.Detail)));
        });
    }

    internal sealed class Worker : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(new Pong());
    }
}
