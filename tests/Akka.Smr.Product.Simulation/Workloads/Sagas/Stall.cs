using Akka.Smr.Aggregates;
using Akka.Smr.Calls;

namespace Akka.Smr.Product.Simulation.Workloads.Sagas;

/// <summary>The command of a step, or of its compensation. Each call of <c>Effects.Execute</c> has its own token.</summary>
internal sealed record Book(string Tour, int Step, bool IsUndo, bool IsRefused, Guid Token);

internal sealed record Booked(Book Book, string? Tenant);

internal sealed record SoldOut(Guid Token);

internal sealed record StallState(Booked[] Bookings);

/// <summary>A write without a saga.</summary>
internal sealed record Touch;

internal sealed record Show;

/// <summary>Appends every booking, also a repeated one, and replies with its position. Some attempts throw.</summary>
internal sealed class Stall : Aggregate<StallState>
{
    public Stall(SeededRandom faults)
        : base(new StallState([]))
    {
        Command<Book>((stall, book) => faults.Chance(0.05) ? throw new InvalidOperationException("The stall has a passing fault.")
            : book.IsRefused ? Refuse(new SoldOut(book.Token))
            : Persist(new Booked(book, this.Current().Metadata.GetValueOrDefault(Tour.Tenant))).Reply(stall.Bookings.Length));
        Command<Touch>((_, touch) => Persist(touch));
        Event<Booked>(static (stall, booked) => new StallState([.. stall.Bookings, booked]));
        Event<Touch>(static (stall, _) => stall);
        Query<Show>(static stall => stall);
    }
}
