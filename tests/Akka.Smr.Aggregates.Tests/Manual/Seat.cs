using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.Manual;

public sealed record Reserve(string Guest);
public sealed record Expire;
public sealed record ChargeCard(string Guest);
public sealed record CardCharged(string Receipt);

public sealed record Reserved(string Guest);
public sealed record Paid(string Receipt);
public sealed record Expired;

public sealed record SeatState(string? Guest, bool IsPaid);

public sealed class Seat : Aggregate<SeatState>
{
    public Seat()
    {
        Command<Reserve>((state, c) =>
        {
            if (state.Guest is not null)
                return Refuse($"{Id} is taken.");
            Timers.StartSingleTimer("expiry", new Expire(), TimeSpan.FromMinutes(5));
            Effects.Run(new ChargeCard(c.Guest));
            return Persist(new Reserved(c.Guest));
        });
        Command<CardCharged>((_, c) =>
        {
            Timers.Cancel("expiry");
            return Persist(new Paid(c.Receipt));
        });
        Command<Expire>((_, _) => Persist(new Expired()).End());

        Event<Reserved>((state, e) => state with { Guest = e.Guest });
        Event<Paid>((state, _) => state with { IsPaid = true });
        Event<Expired>((state, _) => state with { Guest = null });
    }

    public static void Register(AkkaConfigurationBuilder akka) =>
        akka.WithAggregates<Seat>("seats", configure: options => options.WithEffect<ChargeCard, Cashier>());
}

public interface IBank
{
    Task<string> Charge(string guest, string idempotencyKey, CancellationToken cancellationToken);
}

public sealed class Cashier(IBank bank) : IEffectHandler<ChargeCard>
{
    public async Task<object?> Handle(ChargeCard effect, EffectCall call, CancellationToken cancellationToken) =>
        new CardCharged(await bank.Charge(effect.Guest, call.Key, cancellationToken));
}
