using Akka.Smr.Aggregates;

namespace Akka.Smr.Replay.Tests.Machines;

/// <summary>At level 7, the delegate of a copy still reads the state from which the first copy was made.</summary>
public sealed class MeterState
{
    private readonly Func<int> _readTotal;

    public MeterState() => _readTotal = () => Total;

    public int Total { get; set; }

    public int Previous { get; set; }

    public MeterState Add(int amount)
    {
        Previous = _readTotal();
        Total += amount;
        return this;
    }
}

/// <summary>An aggregate whose state has a delegate.</summary>
public sealed class Meter : Aggregate<MeterState>
{
    public Meter()
        : base(new MeterState())
    {
        Command<Deposit>(static (_, command) => Persist(new Deposited(command.Amount)).Reply(static state => state.Previous));
        Event<Deposited>(static (state, happened) => state.Add(happened.Amount));
    }
}
