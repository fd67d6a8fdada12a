using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Bank;

/// <summary>Version 2 of <see cref="Account"/>. It adds payouts, which run as effects.</summary>
[StateMachineVersion(2)]
public sealed class PayingAccount : StateMachineActor
{
    private PayingState _state = new(0, 0, 0);

    /// <summary>Creates an account with a zero balance.</summary>
    public PayingAccount()
    {
        Command<Deposit>(deposit => Become(_state with { Balance = _state.Balance + deposit.Amount }));
        Command<PayOut>(pay =>
        {
            Effects.Run(pay);
            return Become(_state with { ToPay = _state.ToPay + pay.Amount });
        });
        Command<PaidOut>(
            paid =>
                Become(
                    _state with
                    {
                        Balance = _state.Balance - paid.Amount,
                        ToPay = _state.ToPay - paid.Amount,
                        Payments = _state.Payments + 1
                    }));
        Command<EffectGivenUp>(given => Become(_state with { ToPay = _state.ToPay - ((PayOut)given.Message).Amount }));
        Query<GetBalance>(_ => new Balance(_state.Balance));
        Query<GetPayments>(_ => _state);
        Snapshot(() => _state, saved => _state = saved);
        Upgrade<AccountState>(Props.Create<Account>(), old => _state = new PayingState(old.Balance, 0, 0));
    }

    private Balance Become(PayingState next)
    {
        _state = next;
        return new Balance(next.Balance);
    }
}

/// <summary>Requests a payout.</summary>
public sealed record PayOut(decimal Amount);

/// <summary>Reports that a payout has completed.</summary>
public sealed record PaidOut(decimal Amount);

/// <summary>Asks for <see cref="PayingState"/>.</summary>
public sealed record GetPayments;

/// <summary>The state of the account.</summary>
/// <param name="Balance">The current balance.</param>
/// <param name="ToPay">The total of the payouts in progress.</param>
/// <param name="Payments">The number of completed payouts.</param>
public sealed record PayingState(decimal Balance, decimal ToPay, int Payments);

/// <summary>Performs payouts by writing one file per payment into the folder <c>bank.payments</c>, which all nodes share.</summary>
public sealed class Payer : ReceiveActor
{
    /// <summary>Creates the actor for one effect.</summary>
    public Payer()
    {
        var folder = Context.System.Settings.Config.GetString("bank.payments");
        ReceiveAsync<EffectCall>(async call =>
        {
            await File.WriteAllTextAsync(Path.Combine(folder, call.Key), $"{call.Message}");
            Sender.Tell(new PaidOut(((PayOut)call.Message).Amount));
        });
    }
}
