using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Calls;

namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

public sealed record BookTrip(string Seat, string Room, string Car);
public sealed record Expire;
public sealed record GetTrip;
public sealed record Item(string Region, string Id);
public sealed record TripStarted(Item[] Items);
public sealed record ItemClaimed;
public sealed record TripCancelled;
public sealed record TripState(Item[] Items, int Claimed = 0, bool IsCancelled = false);

public sealed class Trip : Aggregate<TripState>
{
    public Trip() : base(new TripState([]))
    {
        Command<BookTrip>((_, c) =>
        {
            if (this.Current().Exists)
                return Refuse("started already");
            Timers.StartSingleTimer("deadline", new Expire(), TimeSpan.FromMinutes(15));
            Effects.Execute("seats", c.Seat, new Claim(Id));
            return Persist(new TripStarted([new("seats", c.Seat), new("rooms", c.Room), new("cars", c.Car)]));
        });
        Command<CommandAnswered>((trip, answer) => (answer.Command, answer.IsDone, trip.IsCancelled) switch
        {
            (Claim, IsDone: true, IsCancelled: false) => Continue(trip),
            (Claim, IsDone: false, IsCancelled: false) => Cancel(trip),
            (Claim, IsDone: true, IsCancelled: true) => Undo([new Item(answer.Region, answer.Id)]),
            _ => Reply(null),
        });
        Command<Expire>((trip, _) => Cancel(trip));
        Event<TripStarted>((_, e) => new TripState(e.Items));
        Event<ItemClaimed>((trip, _) => trip with { Claimed = trip.Claimed + 1 });
        Event<TripCancelled>((trip, _) => trip with { IsCancelled = true });
        Query<GetTrip>(trip => trip);
    }

    public static void Register(AkkaConfigurationBuilder akka) => akka.WithAggregates<Trip>("trips")
        .WithAggregates<Reservation>("seats").WithAggregates<Reservation>("rooms").WithAggregates<Reservation>("cars");

    private Decision<TripState> Continue(TripState trip)
    {
        if (trip.Items.ElementAtOrDefault(trip.Claimed + 1) is { } next)
            Effects.Execute(next.Region, next.Id, new Claim(Id));
        else
            Timers.Cancel("deadline");
        return Persist(new ItemClaimed());
    }

    private Decision<TripState> Cancel(TripState trip)
    {
        Timers.Cancel("deadline");
        return Undo(trip.Items[..trip.Claimed], new TripCancelled());
    }

    private Decision<TripState> Undo(Item[] items, params object[] events)
    {
        foreach (var item in items)
            Effects.Execute(item.Region, item.Id, new Free(Id));
        return Persist(events);
    }
}
