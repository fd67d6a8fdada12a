using System.Collections.Immutable;
using System.ComponentModel.DataAnnotations;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;

namespace Hotel;

public sealed record StartCheckout([Required, Length(1, 100)] Guid[] Stays);
public sealed record GetCheckout;

public sealed record CheckoutStarted(ImmutableList<Guid> Stays);
public sealed record StayClosed(Guid Stay);
public sealed record StayRefused(Guid Stay, string Reason);

public sealed record CheckoutState(ImmutableList<Guid> Pending, ImmutableList<Guid> Closed, ImmutableList<StayRefused> Refused);

/// <summary>
/// A saga that checks out several stays, and records the answer of each. Its calls are committed with its first event, and each takes
/// effect once, also after a crash. A stay that refuses does not hold up the others. For all or nothing, use a transaction instead.
/// </summary>
public sealed class GroupCheckout : Aggregate<CheckoutState>
{
    public const string Region = "checkouts";

    public GroupCheckout()
        : base(new CheckoutState([], [], []))
    {
        Command<StartCheckout>((_, c) =>
        {
            if (this.Current().Exists)
                return Refuse("The checkout has started already.");
            var stays = c.Stays.Distinct().ToImmutableList();
            foreach (var stay in stays)
                Effects.Execute(Stay.Region, stay.ToString(), new CheckOut());
            return Persist(new CheckoutStarted(stays));
        });
        Command<CommandAnswered>((_, answer) => answer.Refusal is { } reason
            ? Persist(new StayRefused(Guid.Parse(answer.Id), reason))
            : Persist(new StayClosed(Guid.Parse(answer.Id))));

        Event<CheckoutStarted>((group, e) => group with { Pending = e.Stays });
        Event<StayClosed>((group, e) => group with { Pending = group.Pending.Remove(e.Stay), Closed = group.Closed.Add(e.Stay) });
        Event<StayRefused>((group, e) => group with { Pending = group.Pending.Remove(e.Stay), Refused = group.Refused.Add(e) });

        Query<GetCheckout>(group => group);
    }
}
