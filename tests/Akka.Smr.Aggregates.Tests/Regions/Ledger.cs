using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.Regions;

internal sealed record Add(int Number);

internal sealed record Added(int Number);

/// <summary>Both a command and its event. It does not change the state.</summary>
internal sealed record Remark(string Text);

internal sealed record GetHistory;

internal sealed record GetToken;

internal sealed record Deny(string Why);

/// <summary>Runs an effect that fetches a number after the given number of seconds.</summary>
internal sealed record FetchLater(int Seconds);

internal sealed record Fetch(string For);

/// <summary>The numbers that an aggregate received, in order.</summary>
internal sealed record History(IReadOnlyList<int> Numbers);

/// <summary>Records the numbers that it receives, and replies with their count.</summary>
internal sealed class Ledger : Aggregate<History>
{
    public Ledger()
        : base(new History([]))
    {
        Command<Add>((_, add) => Persist(new Added(add.Number)).Reply(state => state.Numbers.Count));
        Command<Remark>((_, remark) => Persist(remark).Reply(_ => 0));
        Command<Deny>((_, deny) => Refuse(deny.Why));
        Command<FetchLater>((_, later) =>
        {
            Timers.StartSingleTimer("fetch", new Fetch(Id), TimeSpan.FromSeconds(later.Seconds));
            return Reply(0);
        });
        Command<Fetch>((_, fetch) =>
        {
            Effects.Run(fetch);
            return Reply(null);
        });
        Command<EffectGivenUp>((_, _) => Reply(null));
        Tag<Added>(added => added.Number % 2 == 0 ? ["even"] : []);
        Event<Added>((state, added) => new History([.. state.Numbers, added.Number]));
        Event<Remark>((state, _) => state);
        Query<GetHistory>(state => state);
        Query<GetToken>(_ => Guid.AllBitsSet);
    }
}
