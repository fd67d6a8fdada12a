using Akka.Smr.Aggregates;

namespace SmrApp;

public sealed record Deposit(decimal Amount);
public sealed record Withdraw(decimal Amount);
public sealed record GetBalance;
public sealed record Deposited(decimal Amount);
public sealed record Withdrawn(decimal Amount);
public sealed record Balance(decimal Value);
public sealed record InsufficientFunds(decimal Available);

/// <summary>
/// The behavior of all accounts. Each account has an id and its own state, and is replicated on three nodes. A command handler decides
/// which events happen, and an event handler returns the next state. Keep an account's data in its state, never in a field.
/// </summary>
public sealed class Account : Aggregate<Balance>
{
    public Account()
    {
        Command<Deposit>((_, deposit) => Persist(new Deposited(deposit.Amount)).Reply(balance => balance));
        Command<Withdraw>((before, withdraw) => withdraw.Amount <= before.Value
            ? Persist(new Withdrawn(withdraw.Amount)).Reply(balance => balance)
            : Refuse(new InsufficientFunds(before.Value), $"There are only {before.Value} in the account."));
        Event<Deposited>((balance, deposited) => new Balance(balance.Value + deposited.Amount));
        Event<Withdrawn>((balance, withdrawn) => new Balance(balance.Value - withdrawn.Amount));
        Query<GetBalance>(balance => balance);
    }
}
