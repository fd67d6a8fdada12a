using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.TestKit.Tests.Clusters;

public sealed record Book(int Room, int Seconds);

public sealed record Cancel(int Room);

public sealed record Expire(int Room, TimeSpan DueAt);

public sealed record Charge(int Room, int Amount);

public sealed record Charged(int Room, int Amount);

public sealed record GetBooks;

/// <summary>The state of the hotel. Eventually every booked room is free again, and every charge is either paid or given up.</summary>
public sealed record Books(
    SortedDictionary<int, TimeSpan> BookedUntil, int Booked, int Cancelled, int Expired, int ToCharge, int Paid, int GivenUp, string? Wrong)
{
    public static Books Empty => new([], 0, 0, 0, 0, 0, 0, null);
}

/// <summary>A state machine whose bookings expire through timers and whose charges run as effects.</summary>
public sealed class Hotel : StateMachineActor
{
    private Books _books = Books.Empty;

    public Hotel()
    {
        Command<Book>(book =>
        {
            if (Timers.IsTimerActive(Key(book.Room)))
                return false;
            var until = Apply.ClusterTime + TimeSpan.FromSeconds(book.Seconds);
            _books.BookedUntil.Add(book.Room, until);
            Timers.StartSingleTimer(Key(book.Room), new Expire(book.Room, until), TimeSpan.FromSeconds(book.Seconds));
            _books = _books with { Booked = _books.Booked + 1 };
            return true;
        });
        Command<Cancel>(cancel =>
        {
            Timers.Cancel(Key(cancel.Room));
            if (!_books.BookedUntil.Remove(cancel.Room))
                return false;
            _books = _books with { Cancelled = _books.Cancelled + 1 };
            return true;
        });
        Command<Expire>(expire =>
        {
            // Detects a timer that fires early, out of order, or for a booking that no longer exists. The handler cannot observe real time.
            if (!_books.BookedUntil.Remove(expire.Room, out var until) || until != expire.DueAt || Apply.ClusterTime < until
                || _books.BookedUntil.Values.Any(other => other < until))
                _books = _books with { Wrong = $"{expire} at {Apply.ClusterTime}" };
            _books = _books with { Expired = _books.Expired + 1 };
            return null;
        });
        Command<Charge>(charge =>
        {
            Effects.Run(charge);
            _books = _books with { ToCharge = _books.ToCharge + charge.Amount };
            return null;
        });
        Command<Charged>(charged =>
        {
            _books = _books with { Paid = _books.Paid + charged.Amount };
            return null;
        });
        Command<EffectGivenUp>(given =>
        {
            _books = _books with { GivenUp = _books.GivenUp + ((Charge)given.Message).Amount };
            return null;
        });
        Query<GetBooks>(_ => _books);
        Snapshot(() => _books, saved => _books = saved);
    }

    private static string Key(int room) => $"room {room}";
}

/// <summary>A fake payment service. It fails intermittently, and always declines the card of room 13.</summary>
public sealed class Cashier : ReceiveActor
{
    public Cashier() => Receive<EffectCall>(call =>
    {
        var charge = (Charge)call.Message;
        if (charge.Room == 13)
            throw new InvalidOperationException("The card is not taken.");
        if (call.Attempt % 3 == 1 && charge.Amount % 2 == 0)
            Sender.Tell(new Status.Failure(new TimeoutException("The line is busy.")));
        else
            Sender.Tell(new Charged(charge.Room, charge.Amount));
    });
}
