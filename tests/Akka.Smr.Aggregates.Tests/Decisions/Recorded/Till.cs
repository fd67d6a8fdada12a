using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.Decisions.Recorded;

internal sealed record Put(int Amount);

internal sealed record PutLater(int Amount, int Seconds);

internal sealed record PutByEffect(int Amount);

internal sealed record PutInPlace(int Amount);

internal sealed record PutTwice(int Amount);

internal sealed record PutAsync(int Amount);

internal sealed record CloseTill;

internal sealed record GetAmounts;

internal sealed record WasPut(int Amount);

internal sealed record Noted;

internal sealed record Drawer(List<int> Amounts);

/// <summary>The aggregate of the recorded regions.</summary>
internal sealed class Till : Aggregate<Drawer>
{
    /// <param name="runs">Receives the amount of each <see cref="Put"/> whose handler runs.</param>
    /// <param name="factor">Any other value than 1 changes that handler.</param>
    public Till(List<int> runs, int factor)
        : base(new Drawer([]))
    {
        Command<Put>((_, put) =>
        {
            runs.Add(put.Amount);
            return Persist(new WasPut(factor * put.Amount)).Reply(static drawer => drawer.Amounts.Sum());
        });
        Command<PutLater>((_, later) =>
        {
            Timers.StartSingleTimer("later", new Put(later.Amount), TimeSpan.FromSeconds(later.Seconds));
            return Persist(new Noted()).Reply(0);
        });
        Command<PutByEffect>((_, effect) =>
        {
            Effects.Run(new Put(effect.Amount));
            return Persist(new Noted()).Reply(0);
        });
        Command<PutInPlace>(static (drawer, put) =>
        {
            drawer.Amounts.Add(put.Amount);
            return Persist(new Noted()).Reply(0);
        });
        Command<PutTwice>(static (drawer, put) =>
        {
            drawer.Amounts.Add(put.Amount);
            return Persist(new WasPut(put.Amount)).Reply(0);
        });
        CommandAsync<PutAsync>(static (_, put) => Task.FromResult(Persist(new WasPut(put.Amount)).Reply(0)));
        Command<CloseTill>(static (_, _) => Persist(new Noted()).Reply(0).End());
        Command<EffectGivenUp>(static (_, _) => Reply(0));
        Event<WasPut>(static (drawer, put) => new Drawer([.. drawer.Amounts, put.Amount]));
        Event<Noted>(static (drawer, _) => drawer);
        Query<GetAmounts>(static drawer => drawer.Amounts.Order().ToArray());
    }

    public static Props PropsOf(List<int> runs, int factor = 1) => Props.Create(() => new Till(runs, factor));
}
