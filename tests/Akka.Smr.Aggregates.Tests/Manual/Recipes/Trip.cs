using Akka.Actor;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

public sealed record BookTrip(string Seat, string Room);
public sealed record GetTrip;
public sealed record TripStep(string Trip, string Item, bool IsUndo = false);
public sealed record StepEnded(TripStep Step, bool IsRefused);
public sealed record TripStarted(string Seat, string Room);
public sealed record TripEnded(bool IsBooked);
public sealed record TripState(string? Seat, string? Room, bool? IsBooked);

public sealed class Trip : Aggregate<TripState>
{
    public Trip()
    {
        Command<BookTrip>((_, c) =>
            this.Current().Exists ? Refuse("started already") : Run(new TripStep(Id, c.Seat), new TripStarted(c.Seat, c.Room)));
        Command<StepEnded>((trip, c) => (IsSeat: c.Step.Item == trip.Seat, c.Step.IsUndo, c.IsRefused) switch
        {
            { IsSeat: true, IsUndo: false, IsRefused: false } => Run(new TripStep(Id, trip.Room!)),
            { IsSeat: false, IsRefused: false } => Persist(new TripEnded(IsBooked: true)),
            { IsSeat: false, IsRefused: true } => Run(new TripStep(Id, trip.Seat!, IsUndo: true)),
            _ => Persist(new TripEnded(IsBooked: false)),
        });
        Event<TripStarted>((_, e) => new TripState(e.Seat, e.Room, IsBooked: null));
        Event<TripEnded>((trip, e) => trip with { IsBooked = e.IsBooked });
        Query<GetTrip>(trip => trip);
    }

    private Decision<TripState> Run(object step, params object[] events)
    {
        Effects.Run(step);
        return Persist(events);
    }
}

public sealed class TripWorker : ReceiveActor
{
    public TripWorker() => ReceiveAsync<EffectCall>(async call =>
    {
        var step = (TripStep)call.Message;
        var result = await Smr.Get(Context.System).Aggregates("reservations").Execute(
            step.Item, step.IsUndo ? new Free(step.Trip) : new Claim(step.Trip), new() { Key = call.Key, Metadata = new(call.Metadata) });
        Sender.Tell(result.IsDone || result.Failure == SmrFailure.Refused
            ? new StepEnded(step, IsRefused: !result.IsDone)
            : new Status.Failure(new InvalidOperationException(result.Detail)));
    });
}
