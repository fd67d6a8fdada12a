using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Product.Simulation.Oracle;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>Reads the state of a purse, and then requires that its events and its past state at that version agree with it.</summary>
/// <param name="run">The run.</param>
/// <param name="region">The region of the purses.</param>
/// <param name="lasting">The purses that never end.</param>
/// <param name="mayLackEvents">Returns true if a fork may have lost events that a state includes.</param>
internal sealed class PurseHistories(IRun run, string region, string[] lasting, Func<bool> mayLackEvents)
{
    /// <summary>Describes how an aggregate's own events differ from those in the region's feeds; null if they do not.</summary>
    public static string? Difference(List<AggregateEvent> own, List<AggregateEvent> fed) =>
        Describe(own) == Describe(fed) ? null : $"has the events [{Describe(own)}], but the feeds have [{Describe(fed)}].";

    public async Task Check(Host host, string id)
    {
        var (purses, startedAt) = (host.Smr.Aggregates(region), run.World.Now);
        var seen = await purses.Query<PurseState>(id, new ShowPurse(), ReadConsistency.Linearizable);
        if (!seen.IsDone || seen.Version == AggregateVersion.None || await Read(purses, id) is not { } events)
            return;
        var isOneAggregate = events is [{ Event: AggregateErased }]
            || events.Index().All(one => one.Item.Sequence == one.Index + 1 && one.Item.Event is not AggregateErased);
        if (!isOneAggregate || events.SkipLast(1).Any(static one => one.IsLast))
            Fail($"has the events [{Describe(events)}].");

        // An event from a hold has no incarnation.
        var isSame = IsUnchanged();
        var unlinked = seen.Version with { Incarnation = 0 };
        var upTo = events.FindIndex(one => one.Version == seen.Version || (isSame && one.Version == unlinked));
        if (upTo < 0 && isSame)
            Fail($"had the version {seen.Version} before its events [{Describe(events)}] were read.");
        if (upTo < 0 || events is [{ Event: AggregateErased }])
            return;
        run.Count($"events of one aggregate, {(events[0].Version.Incarnation == 0 ? "searched" : "linked")}");
        var amounts = events.Take(upTo + 1).Select(static one => one.Event).OfType<Paid>().Select(static paid => paid.Amount);
        var had = $"had [{string.Join(',', seen.Value!.Amounts)}] at {seen.Version}";
        if (!amounts.SequenceEqual(seen.Value.Amounts))
            Fail($"{had}, but has the events [{Describe(events)}].");
        if (host.IsClient)
            return;

        var past = await purses.QueryAt<PurseState>(id, new ShowPurse(), seen.Version.Sequence);
        if (past.IsDone && (past.Version == seen.Version || IsUnchanged()))
        {
            run.Count("past state compared");
            if (!past.Value!.Amounts.SequenceEqual(seen.Value.Amounts) || past.Value.PaidAt != seen.Value.PaidAt)
                Fail($"{had}, but QueryAt has [{string.Join(',', past.Value.Amounts)}].");
        }
        else if (past.Outcome == SmrOutcome.Failed && IsUnchanged() && !mayLackEvents())
        {
            Fail($"has no past state: {past.Detail}");
        }

        bool IsUnchanged() => lasting.Contains(id) && run.Forks.All(fork => fork.EndedAt < startedAt);

        void Fail(string problem) => run.Fail(Violations.Rebuild, $"The purse {id} {problem}");
    }

    private static string Describe(List<AggregateEvent> events) =>
        string.Join(", ", events.Select(static one => $"{one.Version} {one.Event}{(one.IsLast ? " last" : "")}"));

    private async Task<List<AggregateEvent>?> Read(AggregateClient purses, string id)
    {
        try
        {
            return await purses.Events(id).ToListAsync();
        }
        catch (SmrEventsGoneException gone)
        {
            if (!mayLackEvents())
                run.Fail(Violations.Rebuild, gone.Message);
            return null;
        }
    }
}
