using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;

namespace Released;

// The archived build depends on the names and the behavior of these types. Rebuild it if you change them.
public sealed record Book(int Round);
public sealed record Order(int Round);
public sealed record Leave(int Round);
public sealed record Close;
public sealed record Remark(string Text);
public sealed record Remarked(string Text);
public sealed record Remarks(ImmutableList<string> Texts);
public sealed record Remind(int Round);
public sealed record Repair(int LastRound);
public sealed record Bill(int Round);
public sealed record PayAndEnd;
public sealed record Unwanted;
public sealed record Tip;

public sealed record Mail(int Round);
public sealed record Stage(int Round, int Number);
public sealed record Ship(int Round);
public sealed record Refund(int Round);

/// <summary>An aggregate with ordered effects, calls, and work that is set aside. It is also the target of the calls.</summary>
public sealed class Booking : Aggregate<Remarks>
{
    public Booking() : base(new Remarks([]))
    {
        Command<Book>((_, book) =>
        {
            Effects.RunInOrder(new Mail(book.Round));
            Effects.RunInOrder(new Stage(book.Round, 1));
            Effects.RunInOrder(new Stage(book.Round, 2));
            Effects.Execute("bookings", "payee", new Remark($"paid by {Id} {book.Round}"));
            return Persist(new Remarked($"booked {book.Round}"));
        });
        Command<Order>((_, order) =>
        {
            Effects.Run(new Ship(order.Round));
            return Persist(new Remarked("ordered"));
        });
        Command<Leave>((_, leave) =>
        {
            Effects.Run(new Refund(leave.Round));
            return Persist(new Remarked("left"));
        });
        Command<Close>((_, _) => Persist(new Remarked("closed")).End());
        Command<Bill>((_, bill) =>
        {
            Timers.StartSingleTimer($"bill {bill.Round}", new Remark($"billed {bill.Round}"), TimeSpan.FromSeconds(-1));
            return Persist(new Remarked("due"));
        });
        Command<PayAndEnd>((_, _) =>
        {
            Effects.Execute("bookings", "payee", new Unwanted());
            return Persist(new Remarked("closed")).End();
        });
        Command<Unwanted>((_, _) => Refuse("not wanted"));
        Command<Tip>((_, _) =>
        {
            Effects.Execute("bookings", "jar", new Remark($"tip of {Id}"));
            return Persist(new Remarked("secret"));
        });
        Command<Remark>((_, remark) => Persist(new Remarked(remark.Text)));
        Command<CommandAnswered>((_, answer) => Persist(new Remarked(Partner.TextOf(answer))));
        Command<EffectGivenUp>((_, _) => Reply(null));
        Event<Remarked>((remarks, remarked) => new Remarks(remarks.Texts.Add(remarked.Text)));
        Query<GetState>(remarks => remarks);
    }
}

public sealed record DeskState(Remarks Remarks, int LastRepairedRound);

/// <summary>The same as a replicated actor. Its timers are set aside until a command repairs their rounds.</summary>
public sealed class Desk : StateMachineActor
{
    private DeskState _state = new(new Remarks([]), LastRepairedRound: 0);

    public Desk()
    {
        Command<Book>(book =>
        {
            Effects.RunInOrder(new Mail(book.Round));
            Effects.RunInOrder(new Stage(book.Round, 1));
            Effects.RunInOrder(new Stage(book.Round, 2));
            Effects.Execute("bookings", "payee", new Remark($"paid by desk {book.Round}"));
            Timers.StartSingleTimer($"reminder {book.Round}", new Remind(book.Round), TimeSpan.FromMilliseconds(1));
            return Record($"booked {book.Round}");
        });
        Command<Remind>(remind => remind.Round <= _state.LastRepairedRound
            ? Record($"reminded {remind.Round}")
            : throw new InvalidOperationException("The reminder fails on purpose."));
        Command<Repair>(repair =>
        {
            _state = _state with { LastRepairedRound = repair.LastRound };
            return repair.LastRound;
        });
        Command<Bill>(bill =>
        {
            Timers.StartSingleTimer($"bill {bill.Round}", new Remark($"billed {bill.Round}"), TimeSpan.FromSeconds(-1));
            return bill.Round;
        });
        Command<Remark>(remark => Record(remark.Text));
        Command<CommandAnswered>(answer => Record(Partner.TextOf(answer)));
        Query<GetState>(_ => _state.Remarks);
        Snapshot(() => _state, saved => _state = saved);
    }

    private int Record(string text)
    {
        _state = _state with { Remarks = new Remarks(_state.Remarks.Texts.Add(text)) };
        return _state.Remarks.Texts.Count;
    }
}

/// <summary>
/// The external system. The first stage and the refund of a round stay pending until the next round begins, so every log, snapshot and
/// backup has pending effects.
/// </summary>
public sealed class Partner : IEffectHandler<Mail>, IEffectHandler<Stage>, IEffectHandler<Ship>, IEffectHandler<Refund>
{
    public static string TextOf(CommandAnswered answer) =>
        $"{(answer.IsDone ? "answered" : "refused")} {(answer.Command as Remark)?.Text}";

    public Props ToProps() =>
        new EffectHandlers().Add<Mail>(this).Add<Stage>(this).Add<Refund>(this).Add<Ship>(this, limits => limits.MaxAttempts = 1).ToProps();

    public Task<object?> Handle(Mail effect, EffectCall call, CancellationToken cancellationToken) => Task.FromResult<object?>(null);

    /// <summary>The second stage does not wait, so it would overtake the first if their order were lost.</summary>
    public async Task<object?> Handle(Stage effect, EffectCall call, CancellationToken cancellationToken)
    {
        if (effect.Number == 1)
            await Milestone.Begun.WaitFor(effect.Round + 1, cancellationToken);
        return new Remark($"stage {effect.Round}.{effect.Number}");
    }

    public Task<object?> Handle(Ship effect, EffectCall call, CancellationToken cancellationToken) =>
        Milestone.Repaired.IsReached(effect.Round)
            ? Task.FromResult<object?>(new Remark("shipped"))
            : Task.FromException<object?>(new IOException("The shipment fails on purpose."));

    public async Task<object?> Handle(Refund effect, EffectCall call, CancellationToken cancellationToken)
    {
        await Milestone.Begun.WaitFor(effect.Round + 1, cancellationToken);
        return new Remark("refunded");
    }
}

/// <summary>Tells the desk of each of Ann's events. A repetition would count if the versions gave an event different keys.</summary>
public sealed class Notifier(SmrClient desk) : EventSubscriber("notifier", StartAt.Beginning)
{
    public override async Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
    {
        foreach (var happened in events)
        {
            if (happened is not { AggregateId: "ann", Event: Remarked { Text: var text } })
                continue;
            var notice = new Remark($"notified of {text}");
            (await desk.ExecuteWithKey<int>(notice, happened.Key, cancellationToken: cancellationToken)).ValueOrThrow();
        }
    }
}
