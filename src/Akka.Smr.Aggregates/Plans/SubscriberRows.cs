using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>The rules for the subscribers' rows in group 0. None changes the plan's version, so no node fetches the plan.</summary>
internal static class SubscriberRows
{
    // A restore sends all rows of a region in one command.
    public const int MaxRows = 100;
    public const int MaxSkipped = 1000;

    public static SubscriberReply Read(PlanState state, GetSubscriber query)
    {
        var row = Find(state, query.Name);
        return new SubscriberReply(query.WithSkipped ? row : row with { Skipped = [] }, row.Skipped.Count, IsSuspended(state));
    }

    public static bool HasRoomFor(PlanState state, string name) =>
        state.Subscribers.Count < MaxRows || state.Subscribers.Any(row => row.Name == name);

    public static (PlanState Next, object? Reply) Write(PlanState state, WriteSubscriber command)
    {
        var stored = Find(state, command.Row.Name);
        if (stored.Token != command.Token)
            return (state, false);
        var erased = command.Erased.ToHashSet();
        var kept = stored.Skipped.Where(one => !command.IsReset && one.Position != command.Retried && !erased.Contains(one.Aggregate));
        var next = With(state, command.Row with { Skipped = [.. kept.Union(command.Row.Skipped)] });
        while (next.Subscribers.Sum(static row => row.Skipped.Count) > MaxSkipped)
        {
            var largest = next.Subscribers.MaxBy(static row => row.Skipped.Count)!;
            next = With(next, largest with { Skipped = [.. largest.Skipped.Skip(1)] });
        }

        return (next, true);
    }

    public static (PlanState Next, object? Reply) Renew(PlanState state, RenewSubscriber command)
    {
        var stored = Find(state, command.Name);
        var mayContinue = stored.Token != 0 && stored.Token == command.Token && !IsSuspended(state);
        return mayContinue ? (With(state, stored with { Renewals = stored.Renewals + 1 }), true) : (state, false);
    }

    public static (PlanState Next, object? Reply) Remove(PlanState state, RemoveSubscriber command) =>
        (state with { Subscribers = [.. state.Subscribers.Where(row => row.Name != command.Name)] }, true);

    private static bool IsSuspended(PlanState state) => state.Plan.IsSuspended || state.Plan.IsRecovering;

    private static SubscriberRow Find(PlanState state, string name) =>
        state.Subscribers.FirstOrDefault(row => row.Name == name) ?? new SubscriberRow(name);

    private static PlanState With(PlanState state, SubscriberRow row)
    {
        var rows = state.Subscribers.Where(other => other.Name != row.Name).Append(row);
        return state with { Subscribers = [.. rows.OrderBy(static one => one.Name, StringComparer.Ordinal)] };
    }
}
