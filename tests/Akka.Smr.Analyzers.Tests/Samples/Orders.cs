using System.Collections.Immutable;
using Akka.Smr.Aggregates;

namespace Orders;

public sealed record Place(string Article);
public sealed record Cancel;
public sealed record Placed(string Article, DateTimeOffset At);
public sealed record Cancelled(Guid Receipt);
public sealed record GetArticle;

public sealed record OrderState(string? Article, DateTimeOffset At, ImmutableList<Guid> Receipts);

/// <summary>All replicas run an aggregate's event handlers, but only the leader runs its command handlers.</summary>
public sealed class Order : Aggregate<OrderState>
{
    public Order()
        : base(new OrderState(null, default, []))
    {
        Command<Place>((state, c) => state.Article is null
            ? Persist(new Placed(c.Article, DateTimeOffset.UtcNow))
            : Refuse($"It was placed already, and is asked for at {DateTimeOffset.UtcNow}."));
        Command<Cancel>((_, _) => Persist(new Cancelled(Apply.NewGuid())).Reply(s => s.Receipts.Count));
        Event<Placed>((state, e) => state with { Article = e.Article, At = e.At });
        Event<Cancelled>((state, e) => state with { Receipts = state.Receipts.Add(Guid.NewGuid()) }); // SMR0003
        Query<GetArticle>(state => state.Article);
    }
}
