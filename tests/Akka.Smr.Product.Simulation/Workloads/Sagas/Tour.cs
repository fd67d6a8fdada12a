using Akka.Smr.Aggregates;
using Akka.Smr.Calls;

namespace Akka.Smr.Product.Simulation.Workloads.Sagas;

/// <summary>Starts a tour.</summary>
/// <param name="Stalls">The stall of each step.</param>
/// <param name="RefusedStep">The step that its stall refuses; -1 for none.</param>
/// <param name="Deadline">The time after which the tour is cancelled.</param>
internal sealed record StartTour(string[] Stalls, int RefusedStep, TimeSpan Deadline);

internal sealed record TourExpired;

/// <summary>One turn of a tour, which is its only event.</summary>
/// <param name="Tenant">The tenant in the metadata of the turn's command.</param>
/// <param name="Sent">The number of calls that the turn has made.</param>
internal sealed record TourTurn(string? Tenant, int Sent)
{
    public StartTour? Start { get; init; }

    public Book? Answered { get; init; }

    /// <summary>The reply to <see cref="Answered"/>; null for a refusal.</summary>
    public int? Position { get; init; }

    public SoldOut? Refusal { get; init; }

    public bool Cancels { get; init; }
}

internal sealed record TourState(TourTurn[] Turns)
{
    public StartTour Plan() => Turns[0].Start!;

    public bool IsCancelled() => Array.Exists(Turns, static turn => turn.Cancels);

    public int StepsDone() => Turns.Count(static turn => turn is { Answered.IsUndo: false, Position: not null });

    public int OpenCalls() => Turns.Sum(static turn => turn.Sent - (turn.Answered is null ? 0 : 1));
}

/// <summary>The manual's saga, with steps that are not idempotent. It records every answer and every tenant.</summary>
internal sealed class Tour : Aggregate<TourState>
{
    public const string Tenant = "tenant";

    private const string Deadline = "deadline";

    public Tour()
        : base(new TourState([]))
    {
        Command<StartTour>((_, start) =>
        {
            Timers.StartSingleTimer(Deadline, new TourExpired(), start.Deadline);
            return Persist(Send(start, [0], isUndo: false) with { Start = start });
        });
        Command<CommandAnswered>((tour, answer) => Persist(Next(tour, (Book)answer.Command, answer.IsDone) with
        {
            Answered = (Book)answer.Command,
            Position = (int?)answer.Value,
            Refusal = (SoldOut?)answer.RefusalValue,
        }));
        Command<TourExpired>((tour, _) => Persist(Cancel(tour)));
        Command<Touch>((_, touch) => Persist(touch));
        Event<TourTurn>(static (tour, turn) => new TourState([.. tour.Turns, turn]));
        Event<Touch>(static (tour, _) => tour);
        Query<Show>(static tour => tour);
    }

    private TourTurn Next(TourState tour, Book answered, bool isDone)
    {
        var plan = tour.Plan();
        if (answered.IsUndo || tour.IsCancelled())
            return Send(plan, isDone && !answered.IsUndo ? [answered.Step] : [], isUndo: true);
        if (!isDone)
            return Cancel(tour);
        var isLast = answered.Step == plan.Stalls.Length - 1;
        if (isLast)
            Timers.Cancel(Deadline);
        return Send(plan, isLast ? [] : [answered.Step + 1], isUndo: false);
    }

    private TourTurn Cancel(TourState tour)
    {
        Timers.Cancel(Deadline);
        return Send(tour.Plan(), [.. Enumerable.Range(0, tour.StepsDone())], isUndo: true) with { Cancels = true };
    }

    private TourTurn Send(StartTour plan, int[] steps, bool isUndo)
    {
        foreach (var step in steps)
            Effects.Execute(SagaWorkload.Stalls, plan.Stalls[step], new Book(Id, step, isUndo, step == plan.RefusedStep, Apply.NewGuid()));
        return new TourTurn(this.Current().Metadata.GetValueOrDefault(Tenant), steps.Length);
    }
}
