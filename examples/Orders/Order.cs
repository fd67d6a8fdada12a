using Akka.Smr.Aggregates;

namespace Orders;

/// <summary>Places an order. The command is idempotent, so a caller that got no reply can retry it.</summary>
public sealed record Place(long Cents);

/// <summary>Cancels an order that was placed.</summary>
public sealed record Cancel;

/// <summary>The event that an order was placed.</summary>
public sealed record Placed(long Cents);

/// <summary>The event that an order was cancelled.</summary>
public sealed record Cancelled(long Cents);

/// <summary>The state of one order.</summary>
public sealed record OrderState(long Cents, bool IsCancelled);

/// <summary>The order aggregate. There is one instance for each id that receives a message, replicated on three nodes.</summary>
public sealed class Order : Aggregate<OrderState>
{
    /// <summary>Declares the command and event handlers.</summary>
    public Order()
    {
        Command<Place>((state, place) => place.Cents <= 0 ? Refuse("The price of an order must be positive.")
            : state.Cents > 0 ? Reply(state.Cents)
            : Persist(new Placed(place.Cents)).Reply(placed => placed.Cents));
        Command<Cancel>((state, _) => state.Cents == 0 ? Refuse("There is no such order.")
            : state.IsCancelled ? Reply(state.Cents)
            : Persist(new Cancelled(state.Cents)).Reply(cancelled => cancelled.Cents));
        Event<Placed>((state, placed) => state with { Cents = placed.Cents });
        Event<Cancelled>((state, _) => state with { IsCancelled = true });
    }
}
