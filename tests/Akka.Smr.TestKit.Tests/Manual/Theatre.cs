using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.TestKit.Tests.Manual;

public sealed record Reserve(string Seat);
public sealed record Expire(string Seat);
public sealed record ChargeCard(string Seat, decimal Amount);
public sealed record CardCharged(string Seat);

public sealed class Theatre : StateMachineActor
{
    private readonly SortedDictionary<string, bool> _isPaid = [];

    public Theatre()
    {
        Command<Reserve>(reserve =>
        {
            if (!_isPaid.TryAdd(reserve.Seat, false))
                return Fail("The seat is taken.");
            Timers.StartSingleTimer(reserve.Seat, new Expire(reserve.Seat), TimeSpan.FromMinutes(5));
            Effects.Run(new ChargeCard(reserve.Seat, 42m));
            return null;
        });
        Command<Expire>(expire => _isPaid.Remove(expire.Seat));
        Command<CardCharged>(charged =>
        {
            Timers.Cancel(charged.Seat);
            return _isPaid[charged.Seat] = true;
        });
        Command<EffectGivenUp>(_ => null);
        Snapshot(() => _isPaid.ToDictionary(), saved =>
        {
            _isPaid.Clear();
            foreach (var (seat, isPaid) in saved)
                _isPaid.Add(seat, isPaid);
        });
    }
}

public sealed class Cashier : ReceiveActor
{
    // The payment provider gets an idempotency key, so that it can recognize a retried charge.
    public Cashier(Func<ChargeCard, string, Task> charge) => ReceiveAsync<EffectCall>(async call =>
    {
        var card = (ChargeCard)call.Message;
        await charge(card, call.Key);
        Sender.Tell(new CardCharged(card.Seat));
    });
}
