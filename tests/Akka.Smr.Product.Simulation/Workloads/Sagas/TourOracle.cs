namespace Akka.Smr.Product.Simulation.Workloads.Sagas;

/// <summary>Compares a tour that has no open call with the bookings of its stalls. Each rule returns what is wrong, or null.</summary>
internal static class TourOracle
{
    /// <summary>The rules that hold whatever a fork has lost: no call is applied or answered twice, and none loses its tenant.</summary>
    public static string? FindRepetition(string tenant, TourState tour, IReadOnlyList<(Booked Booked, int Position)> bookings)
    {
        var answered = tour.Turns.Select(static turn => turn.Answered?.Token).OfType<Guid>();
        var tenants = tour.Turns.Select(static turn => turn.Tenant).Concat(bookings.Select(static one => one.Booked.Tenant));
        return HasDuplicate(bookings.Select(static one => one.Booked.Book.Token)) ? "A call was applied twice."
            : HasDuplicate(answered) ? "A call was answered twice."
            : tenants.Any(seen => seen != tenant) ? "A command has lost its tenant."
            : null;
    }

    /// <summary>The rules for a tour that no fork has touched: the answers are exactly the bookings, and are complete or undone.</summary>
    public static string? FindDifference(TourState tour, IReadOnlyList<(Booked Booked, int Position)> bookings)
    {
        var answers = tour.Turns.Where(static turn => turn.Answered is not null).ToList();
        var done = answers.Where(static turn => turn.Position is not null).Select(static turn => (turn.Answered!, turn.Position!.Value));
        if (!done.ToHashSet().SetEquals(bookings.Select(static one => (one.Booked.Book, one.Position))))
            return "The answers differ from the bookings.";
        if (answers.Exists(static turn => turn.Refusal?.Token != (turn.Answered!.IsRefused ? turn.Answered.Token : null)))
            return "A refusal is wrong or missing.";

        var expected = tour.Turns.Length == 0 ? 0 : tour.IsCancelled() ? tour.StepsDone() : tour.Plan().Stalls.Length;
        bool[] ofEachStep = tour.IsCancelled() ? [false, true] : [false];
        var steps = Enumerable.Range(0, expected).SelectMany(step => ofEachStep.Select(isUndo => (step, isUndo)));
        var actual = bookings.OrderBy(static one => one.Booked.Book.Step).ThenBy(static one => one.Position);
        return steps.SequenceEqual(actual.Select(static one => (one.Booked.Book.Step, one.Booked.Book.IsUndo)))
            ? null
            : "The steps are neither all booked once, nor each undone once.";
    }

    private static bool HasDuplicate(IEnumerable<Guid> tokens) => tokens.CountBy(static token => token).Any(static one => one.Value > 1);
}
