using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;

namespace Akka.Smr.Aggregates.Tests.Deployments;

internal enum BookingKind
{
    Plain,

    /// <summary>Has a decision that is larger than an entry.</summary>
    Large,
    StartsTimer,

    /// <summary>Cancels the timer of the booking that <see cref="Book.Target"/> names.</summary>
    CancelsTimer,
    StartsEffect,

    /// <summary>Starts a timer and an effect, and then throws.</summary>
    Throws,
    Ends,

    /// <summary>The command of a timer or the result of an effect, for the booking that <see cref="Book.Target"/> names.</summary>
    Completes,
}

internal sealed record Book(string Id, BookingKind Kind, int Amount, string? Target = null);

internal sealed record BookAsync(Book Booking, int Milliseconds);

internal sealed record GetPosition;

/// <summary>An event, with the <see cref="Tally.Chain"/> of the state that it was decided on.</summary>
internal sealed record Booked(string Id, BookingKind Kind, int Amount, Guid Token, long ChainBefore)
{
    /// <summary>The booking whose pending timer or effect this one has completed or cancelled.</summary>
    public string? Target { get; init; }

    public string? Padding { get; init; }

    /// <summary>Returns the chain after this event. It depends on all events so far.</summary>
    public long Extend(long chain) =>
        (long)new SeededRandom((ulong)(chain + Amount), $"{Id} {Token} {Target} {Padding?.Length}").NextUInt64();
}

/// <summary>An event that the first releases do not handle.</summary>
internal sealed record Rebooked(Booked Booking, int Release);

/// <summary>The reply to a command or query.</summary>
internal sealed record StockPosition(long Chain, long Balance);

/// <summary>A state that event handlers change in place.</summary>
internal class Tally
{
    public long Chain { get; set; }

    public long Balance { get; set; }
}

internal sealed class CountedTally : Tally
{
    public int Bookings { get; set; }
}

/// <summary>The code of one deployment.</summary>
/// <param name="World">Provides the delays of asynchronous handlers.</param>
/// <param name="Number">Counts the releases.</param>
internal sealed record StockRelease(SimulatedWorld World, int Number)
{
    public int Limit { get; init; } = 90;

    public int Fee { get; init; }

    /// <summary>Stands for <see cref="Guid.NewGuid"/>: each run of a handler draws other values. Null for deterministic handlers.</summary>
    public SeededRandom? Entropy { get; init; }

    public bool HasRebookings { get; init; }

    public bool IsSecondVersion { get; init; }

    public Props Props => IsSecondVersion ? Props.Create(() => new CountedStock(this)) : Props.Create(() => new Stock(this));
}

internal sealed class Stock(StockRelease release) : StockBase<Tally>(release);

[StateMachineVersion(2)]
internal sealed class CountedStock : StockBase<CountedTally>
{
    public CountedStock(StockRelease release)
        : base(release) => Upgrade<Tally>(
            (release with { IsSecondVersion = false }).Props, static old => new CountedTally { Chain = old.Chain, Balance = old.Balance });
}

/// <summary>An aggregate whose every event, reply and refusal identifies the state that its handler saw.</summary>
internal abstract class StockBase<TState> : Aggregate<TState>
    where TState : Tally, new()
{
    private readonly StockRelease _release;

    protected StockBase(StockRelease release)
        : base(new TState())
    {
        _release = release;
        Command<Book>(Decide);
        Command<EffectGivenUp>((state, givenUp) => Decide(state, (Book)givenUp.Message));
        CommandAsync<BookAsync>(async (state, slow) =>
        {
            var delay = new TaskCompletionSource();
            release.World.After(TimeSpan.FromMilliseconds(slow.Milliseconds), "handler", delay.SetResult);
            await delay.Task.ConfigureAwait(false);
            return Decide(state, slow.Booking);
        });
        Event<Booked>(Record);
        if (release.HasRebookings)
            Event<Rebooked>(static (state, rebooked) => Record(state, rebooked.Booking));
        Query<GetPosition>(PositionOf);
    }

    private static StockPosition PositionOf(TState state) => new(state.Chain, state.Balance);

    private static TState Record(TState state, Booked booked)
    {
        (state.Chain, state.Balance) = (booked.Extend(state.Chain), state.Balance + booked.Amount);
        if (state is CountedTally counted)
            counted.Bookings++;
        return state;
    }

    private Decision<TState> Decide(TState state, Book book)
    {
        var (amount, target) = (book.Amount - _release.Fee, book.Target);
        var completion = new Book($"{book.Id} done", BookingKind.Completes, 20, book.Id);
        if (book.Kind is BookingKind.StartsTimer or BookingKind.Throws)
            Timers.StartSingleTimer(book.Id, completion, TimeSpan.FromMilliseconds(book.Amount * book.Amount / 4));
        if (book.Kind is BookingKind.StartsEffect or BookingKind.Throws)
            Effects.Run(completion);
        if (book.Kind is BookingKind.CancelsTimer)
        {
            target = Timers.IsTimerActive(book.Target!) ? book.Target : null;
            Timers.Cancel(book.Target!);
        }

        if (book.Kind is BookingKind.Throws)
            throw new InvalidOperationException($"refused at {state.Chain}.");
        if (amount > _release.Limit || state.Balance + amount < 0)
            return Refuse($"refused at {state.Chain}.");

        List<object> events = [];
        for (var chain = state.Chain; events.Count < (book.Kind is BookingKind.Large ? 9 : 1);)
        {
            var booked = new Booked(book.Id, book.Kind, events.Count == 0 ? amount : 0, NewToken(), chain)
            {
                Target = target,
                Padding = book.Kind is BookingKind.Large ? new string('x', 1000) : null,
            };
            chain = booked.Extend(chain);
            events.Add(_release.HasRebookings && amount % 3 == 0 ? new Rebooked(booked, _release.Number) : booked);
        }

        var decision = Persist(events).Reply(PositionOf);
        return book.Kind is BookingKind.Ends ? decision.End() : decision;
    }

    private Guid NewToken() => _release.Entropy is { } entropy ? new Guid(entropy.Next(int.MaxValue), 0, 0, new byte[8]) : Apply.NewGuid();
}

/// <summary>Answers an effect with its message after a short delay, or fails.</summary>
internal sealed class StockEffects(SeededRandom random) : UntypedActor
{
    protected override void OnReceive(object message) => Context.System.Scheduler.ScheduleTellOnce(
        TimeSpan.FromMilliseconds(1 + random.Next(300)),
        Sender,
        random.Chance(0.2) ? new Status.Failure(new IOException("The service is down.")) : ((EffectCall)message).Message,
        Self);
}
