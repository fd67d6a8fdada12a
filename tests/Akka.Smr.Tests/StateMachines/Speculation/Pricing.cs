using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Tests.StateMachines.Speculation;

/// <summary>Sets a row, or removes it if the value is zero.</summary>
internal sealed record SetRow(int Key, int Value);

/// <summary>Reads one row, or the first two of a range, and stores a function of them.</summary>
internal sealed record Price(int From, int To = 0, int Target = 99, string Quirk = "")
{
    public int Runs { get; set; }
}

/// <summary>Observes the compute steps of one replica.</summary>
internal sealed class Computations
{
    public ConcurrentQueue<Price> Started { get; } = new();

    /// <summary>Ends the steps that block.</summary>
    public TaskCompletionSource Release { get; } = new();
}

/// <summary>A state machine with the same handler in one piece or in three steps.</summary>
internal class Pricing : TableStateMachine
{
    private readonly Table<int, int> _rows;

    public Pricing(Computations seen, bool isSplit)
    {
        _rows = Table<int, int>("rows");
        Command<SetRow>(set => set.Value == 0 ? _rows.Remove(set.Key) : _rows[set.Key] = set.Value);
        if (isSplit)
            Command((Price c) => (Rows: Read(c), seen), static (c, input) => Compute(c, input.Rows, input.seen), Store);
        else
            Command<Price>(c => Store(c, Compute(c, Read(c), seen)));
    }

    protected virtual IEnumerable<int> Read(Price price) => price.Quirk switch
    {
        "read needs a row" => [_rows[price.From]],
        "writes" => [_rows[1] = 1],
        "removes" => [_rows.Remove(50) ? 1 : 0],
        "uses Apply" => [(int)Apply.Index],
        "uses Timers" => [Timers.IsTimerActive("t") ? 1 : 0],
        "lazy" => Enumerable.Range(0, 1).Select(_rows.Get),
        _ when price.To > 0 => _rows.Scan(price.From, price.To, limit: 2).Select(static row => row.Key * row.Value).ToArray(),
        _ => new[] { _rows.Get(price.From) },
    };

    private static int Compute(Price price, IEnumerable<int> rows, Computations seen)
    {
        var sum = (rows.Sum() % 1000) + ++price.Runs;
        if (rows is int[] array)
            Array.Clear(array);
        seen.Started.Enqueue(price);
        if (price.Quirk == "blocks")
            seen.Release.Task.Wait();
        Thread.SpinWait(Random.Shared.Next(2000));
        return price.Quirk == "compute needs a row" && sum == 1 ? throw new InvalidOperationException("No row.") : sum;
    }

    private object Store(Price price, int value)
    {
        Publish(new SetRow(price.Target, value));
        Timers.StartSingleTimer($"t{price.Target}", new SetRow(price.Runs, value), TimeSpan.FromSeconds(1));
        return _rows[price.Target] = value;
    }
}

[StateMachineVersion(2)]
internal sealed class SecondPricing : Pricing
{
    public SecondPricing(Computations seen)
        : base(seen, isSplit: true) => Upgrade(Props.Create<Pricing>(seen, true));

    protected override IEnumerable<int> Read(Price price) => [500];
}
