namespace Akka.Smr.Aggregates.Tests.Manual;

public sealed record Reserve(string Guest);
public sealed record Expire;
public sealed record ChargeCard(string Guest);
public sealed record CardCharged(string Receipt);

public sealed record Reserved(string Guest, DateTimeOffset At);
public sealed record Paid(string Receipt);
public sealed record Expired;

public sealed record SeatState(string? Guest, bool IsPaid);

public sealed class Seat : Aggregate<SeatState>
{
    public Seat()
    {
        Command<Reserve>((state, c) =>
        {
            if (state.Guest is not null)
                return Refuse($"{Id} is taken.");
            Timers.StartSingleTimer("expiry", new Expire(), TimeSpan.FromMinutes(5));
            Effects.Run(new ChargeCard(c.Guest));
            return Persist(new Reserved(c.Guest, Apply.UtcNow));
        });
        Command<CardCharged>((_, c) =>
        {
            Timers.Cancel("expiry");
            return Persist(new Paid(c.Receipt));
        });
        Command<Expire>((_, _) => Persist(new Expired()).End());

        Event<Reserved>((state, e) => state with { Guest = e.Guest });
        Event<Paid>((state, _) => state with { IsPaid = true });
        Event<Expired>((state, _) => state with { Guest = null });

        Tag<Paid>("money");
    }
}
