using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Hosting.Tests;

/// <summary>A state machine whose fees are injected by the service provider.</summary>
public sealed class Account : StateMachineActor
{
    private decimal _balance;

    public Account(Fees fees)
    {
        Command<Deposit>(deposit => new Balance(_balance += deposit.Amount - fees.OfDeposit));
        Command<PayOut>(pay =>
        {
            Effects.Run(pay);
            return null;
        });
        Command<PaidOut>(paid => new Balance(_balance -= paid.Amount));
        Command<EffectGivenUp>(_ => null);
        Query<GetBalance>(_ => new Balance(_balance));
        Snapshot(() => new Balance(_balance), saved => _balance = saved.Value);
    }
}

/// <summary>Executes payments as side effects, with a dependency injected by the service provider.</summary>
public sealed class Payer : ReceiveActor
{
    public Payer(Fees fees) => ReceiveAsync<EffectCall>(async call =>
    {
        var sender = Sender;
        await Task.Yield();
        sender.Tell(new PaidOut(((PayOut)call.Message).Amount + fees.OfDeposit));
    });
}

/// <summary>The account's dependency. It must be the same on every replica.</summary>
public sealed record Fees(decimal OfDeposit);

public sealed record Deposit(decimal Amount);

/// <summary>Requests a payment, which runs as a side effect.</summary>
public sealed record PayOut(decimal Amount);

public sealed record PaidOut(decimal Amount);

public sealed record GetBalance;

public sealed record Balance(decimal Value);
