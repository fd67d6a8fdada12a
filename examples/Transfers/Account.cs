using Akka.Smr.Aggregates;

namespace Transfers;

/// <summary>Adds money to an account.</summary>
public sealed record Deposit(long Amount);

/// <summary>Takes money from an account. It is refused if the account has too little.</summary>
public sealed record Withdraw(long Amount);

/// <summary>Queries the balance.</summary>
public sealed record GetBalance;

/// <summary>The event that the balance has changed by an amount.</summary>
public sealed record Booked(long Amount);

/// <summary>The state of one account.</summary>
public sealed record Funds(long Balance);

/// <summary>The account aggregate. Its handlers are the same inside and outside a transaction.</summary>
public sealed class Account : Aggregate<Funds>
{
    /// <summary>Declares the handlers.</summary>
    public Account()
        : base(new Funds(0))
    {
        Command<Deposit>((_, deposit) => deposit.Amount <= 0 ? Refuse("The amount must be positive.")
            : Persist(new Booked(deposit.Amount)));
        Command<Withdraw>((funds, withdraw) => withdraw.Amount <= 0 ? Refuse("The amount must be positive.")
            : withdraw.Amount > funds.Balance ? Refuse($"{Id} has only {funds.Balance}.")
            : Persist(new Booked(-withdraw.Amount)));
        Event<Booked>((funds, booked) => new Funds(funds.Balance + booked.Amount));
        Query<GetBalance>(funds => funds.Balance);
    }
}
