using System.Buffers;
using System.Text;
using Akka.Smr.Aggregates;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

internal sealed record Pay(int Amount, bool Ends = false);

internal sealed record Paid(int Amount);

internal sealed record ShowPurse;

/// <param name="Opening">Differs between instances of the class, so that a rebuild by any other leader or shard has to write.</param>
/// <param name="Amounts">The amounts of all events, which no rebuild may change.</param>
/// <param name="Balance">Their sum. Version 1 ignores their signs.</param>
/// <param name="PaidAt">The time of the last event.</param>
internal sealed record PurseState(int Opening, int[] Amounts, long Balance, long PaidAt);

/// <summary>An aggregate whose event handler is wrong in version 1.</summary>
internal class Purse : Aggregate<PurseState>
{
    public Purse(Func<int> openings)
        : base(new PurseState(openings(), [], 0, 0))
    {
        Command<Pay>(static (_, pay) => (pay.Ends ? Persist(new Paid(pay.Amount)).End() : Persist(new Paid(pay.Amount))).Reply(true));
        Event<Paid>((state, paid) => state with
        {
            Amounts = [.. state.Amounts, paid.Amount],
            Balance = state.Balance + (Apply.Version == 1 ? Math.Abs(paid.Amount) : paid.Amount),
            PaidAt = Apply.UtcNow.UtcTicks,
        });
        Query<ShowPurse>(static state => state);
        Digest(static (state, destination) => destination.Write(Encoding.UTF8.GetBytes($"{state.Opening} {state.Balance} {state.PaidAt}")));
    }
}

[StateMachineVersion(2, Since = 1)]
internal sealed class CorrectedPurse(Func<int> openings) : Purse(openings);
