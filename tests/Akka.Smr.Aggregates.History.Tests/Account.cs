using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Persists one event for each amount, and replies with the number of events.</summary>
internal sealed record Book(params int[] Amounts);

internal sealed record Booked(int Amount);

/// <summary>Both a command and its event. Version 2 cannot apply it again.</summary>
internal sealed record Annotate(bool Throws);

internal sealed record Statement(int Count, int Balance, DateTimeOffset At = default, Guid Note = default);

/// <summary>Ignores the sign of an amount in version 1.</summary>
internal class WrongAccount : Aggregate<Statement>
{
    public WrongAccount()
        : this(new Statement(0, 0))
    {
    }

    protected WrongAccount(Statement initial)
        : base(initial)
    {
        Command<Book>((_, book) => Persist(book.Amounts.Select(static amount => new Booked(amount))).Reply(state => state.Count));
        Command<Annotate>((_, annotate) => Persist(annotate).Reply(0));
        Command<Close>((_, close) => Persist(close).End().Reply(0));
        Event<Booked>((state, booked) => new Statement(
            state.Count + 1, state.Balance + (Apply.Version == 1 ? Math.Abs(booked.Amount) : booked.Amount), Apply.UtcNow));
        Event<Annotate>((state, annotate) =>
            annotate.Throws && Apply.Version > 1 ? throw new IOException("no ink") : state with { Note = Apply.NewGuid() });
        Event<Close>((state, _) => state);
        Query<Read>(state => state);
    }
}

internal sealed class GenerousAccount() : WrongAccount(new Statement(0, 25));

[StateMachineVersion(2, Since = 1)]
internal sealed class Account : WrongAccount;
