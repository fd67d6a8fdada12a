using System.ComponentModel.DataAnnotations;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;

namespace Hotel;

public sealed record CheckIn(Guid Guest, [Range(1, 9999)] int Room);
public sealed record Charge([Range(1, 100_000_000)] int Cents);
public sealed record Pay([Range(1, 100_000_000)] int Cents);
public sealed record CheckOut;
public sealed record GetStay;

public sealed record CheckedIn(Guid Guest, int Room);
public sealed record Charged(int Cents);
public sealed record Paid(int Cents);
public sealed record CheckedOut(Guid Guest, long TotalCents);

public sealed record StayState(Guid Guest, int Room, long TotalCents = 0, long DueCents = 0, bool IsCheckedOut = false);

/// <summary>One guest's time in a room, with its bill. The guest can check out once the bill is paid.</summary>
public sealed class Stay : Aggregate<StayState>
{
    public const string Region = "stays";

    public Stay()
    {
        Command<CheckIn>((_, c) => this.Current().Exists ? Refuse("The stay has begun already.") : Persist(new CheckedIn(c.Guest, c.Room)));
        Command<Charge>((stay, c) => RefuseUnlessOpen(stay) ?? Persist(new Charged(c.Cents)));
        Command<Pay>((stay, c) => RefuseUnlessOpen(stay)
            ?? (c.Cents > stay.DueCents ? Refuse($"Only {stay.DueCents} cents are due.") : Persist(new Paid(c.Cents))));
        Command<CheckOut>((stay, _) => RefuseUnlessOpen(stay)
            ?? (stay.DueCents > 0 ? Refuse($"{stay.DueCents} cents are due.") : Persist(new CheckedOut(stay.Guest, stay.TotalCents))));

        Event<CheckedIn>((_, e) => new StayState(e.Guest, e.Room));
        Event<Charged>((stay, e) => stay with { TotalCents = stay.TotalCents + e.Cents, DueCents = stay.DueCents + e.Cents });
        Event<Paid>((stay, e) => stay with { DueCents = stay.DueCents - e.Cents });
        Event<CheckedOut>((stay, _) => stay with { IsCheckedOut = true });

        Query<GetStay>(stay => stay);
    }

    private Decision<StayState>? RefuseUnlessOpen(StayState stay)
    {
        if (!this.Current().Exists)
            return Refuse(new Missing(), "There is no such stay.");
        return stay.IsCheckedOut ? Refuse("The guest has checked out.") : null;
    }
}
