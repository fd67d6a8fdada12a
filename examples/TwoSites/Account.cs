using System.Collections.Immutable;
using Akka.Smr.Aggregates;

namespace TwoSites;

/// <summary>Books one side of a transfer. A negative amount is refused if the account has too little.</summary>
public sealed record Book(long Transfer, long Amount);

/// <summary>Queries the account's statement.</summary>
public sealed record GetStatement;

/// <summary>The event that a transfer has changed the balance by an amount.</summary>
public sealed record Booked(long Transfer, long Amount);

/// <summary>The state of one account. It lists all of its transfers, so that the example can tell which were lost.</summary>
public sealed record Statement(long Balance, ImmutableList<long> Transfers);

/// <summary>The account aggregate. It knows nothing of sites.</summary>
public sealed class Account : Aggregate<Statement>
{
    /// <summary>The balance of a new account.</summary>
    public const long OpeningBalance = 1000;

    /// <summary>Declares the handlers.</summary>
    public Account()
        : base(new Statement(OpeningBalance, []))
    {
        Command<Book>((state, book) => state.Balance + book.Amount < 0 ? Refuse($"Account {Id} has only {state.Balance}.")
            : Persist(new Booked(book.Transfer, book.Amount)));
        Event<Booked>((state, booked) => new Statement(state.Balance + booked.Amount, state.Transfers.Add(booked.Transfer)));
        Query<GetStatement>(state => state);
    }
}
