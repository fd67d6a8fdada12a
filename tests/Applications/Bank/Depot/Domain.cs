using System.Collections.Immutable;
using Akka.Smr.Aggregates;
using Akka.Smr.StateMachines;

namespace Bank.Depot;

/// <summary>Appends a number. The reply is the command's log index.</summary>
public sealed record Add(int Number);

public sealed record Added(int Number);

/// <summary>Both a command and its event. It makes an aggregate large, so that moving it takes time.</summary>
public sealed record Fill(int Characters);

public sealed record Remind(int Hours);

public sealed record GetHistory;

/// <summary>The numbers that were added, in order.</summary>
public sealed record History(ImmutableList<int> Numbers, string Ballast = "");

/// <summary>The state machine of the group "accounts".</summary>
public sealed class Accounts : StateMachineActor
{
    private History _history = new([]);

    public Accounts()
    {
        Command<Add>(add =>
        {
            _history = new History(_history.Numbers.Add(add.Number));
            Publish(new Added(add.Number));
            return Apply.Index;
        });
        Query<GetHistory>(_ => _history);
        Snapshot(() => _history, history => _history = history);
    }
}

/// <summary>The aggregate of the region "orders".</summary>
public sealed class Order : Aggregate<History>
{
    public Order()
        : base(new History([]))
    {
        Command<Add>((_, add) => Persist(new Added(add.Number)).Reply(_ => Apply.Index));
        Command<Fill>((_, fill) => Persist(fill).Reply(_ => Apply.Index));
        Command<Remind>((_, remind) =>
        {
            Timers.StartSingleTimer("reminder", new Add(0), TimeSpan.FromHours(remind.Hours));
            return Reply(Apply.Index);
        });
        Event<Added>((state, added) => state with { Numbers = state.Numbers.Add(added.Number) });
        Event<Fill>((state, fill) => state with { Ballast = new string('x', fill.Characters) });
    }
}
