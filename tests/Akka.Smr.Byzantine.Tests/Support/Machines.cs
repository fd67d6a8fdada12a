using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Byzantine.Tests.Support;

public sealed record Add(long Amount);
public sealed record GetTotal;
public sealed record GetCallers;
public sealed record WhoAmI;
public sealed record AddLater(TimeSpan Delay);
public sealed record Explode(bool IsTextLocal = false);
public sealed record Notify;
public sealed record Carry(object Load);
public sealed record Echo(int Length);
public sealed record DoubleTotal;
public sealed record Totals(long Total, ImmutableList<string> Callers);

/// <summary>A counter that knows nothing of validators. A skew makes one copy compute other results.</summary>
public sealed class Counter : StateMachineActor
{
    private Totals _state = new(0, []);

    public Counter(string node, long skew)
    {
        Command<Add>(add =>
        {
            Publish(add);
            var caller = Apply.Caller ?? "timer";
            return (_state = new Totals(_state.Total + add.Amount + skew, _state.Callers.Remove(caller).Add(caller))).Total;
        });
        Command<AddLater>(later =>
        {
            Timers.StartSingleTimer("later", new Add(1000), later.Delay);
            return _state.Total;
        });
        Command<Explode>(explode =>
        {
            _state = new Totals(-1, []);
            throw new InvalidOperationException(explode.IsTextLocal ? $"Broken on {node}" : "Broken");
        });
        Command<Notify>(notify =>
        {
            Effects.Tell("/user/nobody", notify);
            return (_state = _state with { Total = -1 }).Total;
        });
        Command<Carry>(static _ => 0L);
        Query<GetTotal>(_ => _state.Total);
        Query<GetCallers>(_ => string.Join(' ', _state.Callers));
        Query<WhoAmI>(_ => Apply.Caller);
        Query<Echo>(static echo => Enumerable.Range(0, echo.Length).ToImmutableHashSet(new ProcessOrder()));
        Snapshot(() => _state, saved => _state = saved);
    }

    public static Props On(string node, long skew = 0) => Props.Create<Counter>(node, skew);
}

/// <summary>Orders each set differently, as the hashes of strings do in different processes.</summary>
public sealed class ProcessOrder : EqualityComparer<int>
{
    public override bool Equals(int x, int y) => x == y;

    public override int GetHashCode(int obj) => HashCode.Combine(obj, this);
}

[StateMachineVersion(2)]
public sealed class DoublingCounter : StateMachineActor
{
    private long _total;

    public DoublingCounter()
    {
        Command<Add>(add => _total += add.Amount);
        Command<DoubleTotal>(_ => _total *= 2);
        Query<GetTotal>(_ => _total);
        Snapshot(() => _total, saved => _total = saved);
        Upgrade<Totals>(Counter.On("old"), old => _total = old.Total >= 0 ? old.Total : throw new InvalidOperationException("Negative"));
    }
}

public sealed class TableCounter : TableStateMachine
{
    public TableCounter()
    {
        var totals = Table<string, long>("totals");
        Command<Add>(add => totals["all"] = totals.Get("all") + add.Amount);
        Query<GetTotal>(_ => totals.Get("all"));
        Query<Echo>(static echo => new byte[echo.Length]);
    }
}
