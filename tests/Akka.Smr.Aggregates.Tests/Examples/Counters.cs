using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.Examples;

public sealed record Count(int By);
public sealed record Counted(int By);
public sealed record GetCount;
public sealed record CountV1(int Sum);
public sealed record CountV2(int Sum, int Times);
public sealed record CountV3(long Sum, int Times, string Since);

public sealed class CounterV1 : Aggregate<CountV1>
{
    public CounterV1()
    {
        Command<Count>((_, c) => Persist(new Counted(c.By)).Reply(s => s.Sum));
        Event<Counted>((state, e) => new CountV1(state.Sum + e.By));
        Query<GetCount>(state => state);
    }
}

[StateMachineVersion(2)]
public sealed class CounterV2 : Aggregate<CountV2>
{
    public CounterV2()
    {
        Command<Count>((_, c) => Persist(new Counted(c.By)).Reply(s => s.Sum));
        Event<Counted>((state, e) => new CountV2(state.Sum + e.By, state.Times + 1));
        Query<GetCount>(state => state);
        Upgrade<CountV1>(Props.Create<CounterV1>(), old => new CountV2(old.Sum, 100));
    }
}

[StateMachineVersion(3)]
public sealed class Counter : Aggregate<CountV3>
{
    public Counter()
        : base(new CountV3(0, 0, "3"))
    {
        Command<Count>((_, c) => Persist(new Counted(c.By)).Reply(s => s.Sum));
        Event<Counted>((state, e) => state with { Sum = state.Sum + e.By, Times = state.Times + 1 });
        Query<GetCount>(state => state);
        Upgrade<CountV2>(Props.Create<CounterV2>(), old =>
            old.Sum < 0 ? throw new InvalidOperationException("It never was negative.") : new CountV3(old.Sum, old.Times, "2"));
    }
}
