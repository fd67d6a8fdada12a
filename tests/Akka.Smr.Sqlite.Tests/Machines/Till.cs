using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Sqlite.Tests.Machines;

/// <summary>Changes the total. The handler throws, after the change, if the total would be negative.</summary>
public sealed record Pay(long Amount);

public sealed record Repeat(int Length);

public sealed class TillInMemory : StateMachineActor
{
    private long _total;

    public TillInMemory()
    {
        Command<Pay>(pay => (_total += pay.Amount) < 0 ? throw new InvalidOperationException("overdrawn") : _total);
        Command<Repeat>(repeat => new string('x', repeat.Length));
        Query<GetTotal>(_ => _total);
        Snapshot(() => _total, saved => _total = saved);
        Digest(static _ => { });
    }
}

public class TillOnDisk : TableStateMachine
{
    public TillOnDisk()
    {
        Totals = Table<int, long>("totals");
        Command<Pay>(pay => (Totals[0] = Totals.Get(0) + pay.Amount) < 0 ? throw new InvalidOperationException("overdrawn") : Totals[0]);
        Query<GetTotal>(_ => Totals.Get(0));
    }

    protected Table<int, long> Totals { get; }
}

[StateMachineVersion(2)]
public sealed class UpgradedTill : TillOnDisk
{
    public UpgradedTill() => Upgrade<long>(Props.Create<TillInMemory>(), total => Totals[0] = total);
}

/// <summary>Indexes only two idempotency keys.</summary>
public sealed class TillWithSmallIndex : TillOnDisk
{
    public TillWithSmallIndex() => Command<Repeat>(_ => Definition.Runner!.Keys.MaxIndexedOfTables = 2);
}

/// <summary>A till in memory whose state has the size that <see cref="Repeat"/> has set.</summary>
public sealed class PaddedTill : StateMachineActor
{
    private Saved _state = new(0, "");

    public PaddedTill()
    {
        Command<Pay>(pay => (_state = _state with { Total = _state.Total + pay.Amount }).Total < 0
            ? throw new InvalidOperationException("overdrawn")
            : _state.Total);
        Command<Repeat>(repeat => (_state = _state with { Padding = new string('x', repeat.Length) }).Total);
        Query<GetTotal>(_ => _state.Total);
        Snapshot(() => _state, saved => _state = saved);
        Digest(static _ => { });
    }

    public sealed record Saved(long Total, string Padding);
}
