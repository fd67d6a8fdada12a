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
