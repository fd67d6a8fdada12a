namespace Akka.Smr.Aggregates.Tests.Sites;

/// <summary>One part of an operation. It is both a command and its event.</summary>
internal sealed record Book(int Operation, int Amount);

internal sealed record GetBookings;

internal sealed record Bookings(IReadOnlyList<Book> All);

/// <summary>Records each booking, so that a lost or repeated one shows.</summary>
internal sealed class Purse : Aggregate<Bookings>
{
    public Purse()
        : base(new Bookings([]))
    {
        Command<Book>((_, book) => Persist(book).Reply(_ => 0));
        Event<Book>((state, book) => new Bookings([.. state.All, book]));
        Query<GetBookings>(state => state);
    }
}
