using Akka.Smr.StateMachines;

namespace Akka.Smr.TestKit.Tests.Manual;

public sealed record Reserve(string Seat);
public sealed record Expire(string Seat);
public sealed record ChargeCard(string Seat, long Reservation, decimal Amount);
public sealed record CardCharged(ChargeCard Charge);

public sealed class Theatre : StateMachineActor
{
    private readonly SortedDictionary<string, long> _reservations = [];

    public Theatre()
    {
        Command<Reserve>(reserve =>
        {
            if (!_reservations.TryAdd(reserve.Seat, Apply.Index))
                return Fail("The seat is taken.");
            Timers.StartSingleTimer(reserve.Seat, new Expire(reserve.Seat), TimeSpan.FromMinutes(5));
            Effects.Run(new ChargeCard(reserve.Seat, Apply.Index, 42m));
            return null;
        });
        Command<Expire>(expire => _reservations.Remove(expire.Seat));
        Command<CardCharged>(charged =>
        {
            // A payment that arrives after its reservation has expired is refunded.
            var charge = charged.Charge;
            if (_reservations.GetValueOrDefault(charge.Seat) == charge.Reservation)
                Timers.Cancel(charge.Seat);
            else if (charge.Amount > 0)
                Effects.Run(charge with { Amount = -charge.Amount });
            return null;
        });
        Snapshot(() => _reservations.ToDictionary(), saved =>
        {
            _reservations.Clear();
            foreach (var (seat, reservation) in saved)
                _reservations.Add(seat, reservation);
        });
    }
}

public interface IBank
{
    Task Charge(decimal amount, string idempotencyKey, CancellationToken cancellationToken);
}

public sealed class Cashier(IBank bank) : IEffectHandler<ChargeCard>
{
    public async Task<object?> Handle(ChargeCard effect, EffectCall call, CancellationToken cancellationToken)
    {
        await bank.Charge(effect.Amount, call.Key, cancellationToken);
        return new CardCharged(effect);
    }
}
