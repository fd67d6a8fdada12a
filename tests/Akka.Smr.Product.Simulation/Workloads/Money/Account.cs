using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Product.Simulation.Workloads.Sagas;

namespace Akka.Smr.Product.Simulation.Workloads.Money;

internal sealed record OpenAccount(int Amount);

/// <summary>Pays into a wallet with one call, or with two whose order matters.</summary>
internal sealed record Pay(string Wallet, int Amount, bool HasTwoCalls = false);

/// <summary>Makes a payment when it is due. The time is negative for an overdue bill.</summary>
internal sealed record Bill(Pay Pay, TimeSpan DueIn);

internal sealed record BillDue(Pay Pay);

/// <summary>Pays the whole balance into a wallet, and may end the account.</summary>
internal sealed record PayOut(string Wallet, bool Ends);

internal sealed record AccountOpened(int Amount);

internal sealed record BillsChanged(int Difference);

internal sealed record PaymentSent(Guid Payment, string Wallet, int Amount);

internal sealed record PaymentAnswered(int Refund);

/// <param name="Balance">The money in the account.</param>
/// <param name="Payments">The payments without an answer. It is negative if an operator has delivered late answers.</param>
/// <param name="Bills">The bills whose timers have not fired.</param>
internal sealed record AccountState(int Balance = 0, int Payments = 0, int Bills = 0);

/// <summary>Pays into wallets, and takes a refused payment back. It takes no precaution that the guides do not teach.</summary>
internal sealed class Account : Aggregate<AccountState>
{
    public Account()
        : base(new AccountState())
    {
        Command<OpenAccount>((_, open) => Persist(new AccountOpened(open.Amount)));
        Command<Pay>((account, pay) => pay.Amount > account.Balance ? Refuse("The balance is too low.") : Persist(Send(pay)));
        Command<Bill>((_, bill) =>
        {
            Timers.StartSingleTimer($"bill {Apply.NewGuid()}", new BillDue(bill.Pay), bill.DueIn);
            return Persist(new BillsChanged(1));
        });
        Command<BillDue>((account, due) =>
            due.Pay.Amount > account.Balance ? Persist(new BillsChanged(-1)) : Persist(new BillsChanged(-1), Send(due.Pay)));
        Command<PayOut>((account, payOut) =>
        {
            var decision = Persist(Send(new Pay(payOut.Wallet, account.Balance)));
            return payOut.Ends ? decision.End() : decision;
        });
        Command<CommandAnswered>((_, answer) =>
            answer.Command is Deposit deposit ? Persist(new PaymentAnswered(answer.IsDone ? 0 : deposit.Amount)) : Reply(null));
        Command<Touch>((_, touch) => Persist(touch));
        Event<AccountOpened>(static (account, opened) => account with { Balance = account.Balance + opened.Amount });
        Event<BillsChanged>(static (account, changed) => account with { Bills = account.Bills + changed.Difference });
        Event<PaymentSent>(static (account, sent) =>
            account with { Balance = account.Balance - sent.Amount, Payments = account.Payments + 1 });
        Event<PaymentAnswered>(static (account, answered) =>
            account with { Balance = account.Balance + answered.Refund, Payments = account.Payments - 1 });
        Event<Touch>(static (account, _) => account);
        Query<Show>(static account => account);
    }

    private PaymentSent Send(Pay pay)
    {
        var payment = Apply.NewGuid();
        Effects.Execute(MoneyWorkload.Wallets, pay.Wallet, new Deposit(payment, Id, Payer.Account, pay.Amount, pay.HasTwoCalls));
        if (pay.HasTwoCalls)
            Effects.Execute(MoneyWorkload.Wallets, pay.Wallet, new Release(payment, Id));
        return new PaymentSent(payment, pay.Wallet, pay.Amount);
    }
}
