using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Akka.Smr.Retries;
using static Released.Support;

namespace Released;

/// <summary>
/// The part of each round of <see cref="BookingLoad"/> that versions and feature levels treat differently: overdue timers, the calls of
/// aggregates that end or are erased, and a delivery that is repeated after its runner has stopped. A check allows what either version may
/// do. The replicas' digests show that both versions apply it alike.
/// </summary>
internal sealed class PayoutLoad
{
    /// <summary>Begins the ids of aggregates whose last call is refused. Only 2.1.0 sets that refusal aside.</summary>
    public const string Payer = "payer-";

    private readonly Smr _smr;

    /// <summary>Starts the subscriber.</summary>
    public PayoutLoad(Smr smr)
    {
        _smr = smr;
        _ = smr.RunSubscriber("bookings", new Auditor(Bookings, Desk));
    }

    private AggregateClient Bookings => _smr.Aggregates("bookings");

    private SmrClient Desk => _smr.Client("desk");

    public Task Write(int round)
    {
        Milestone.AuditMayEnd.Reach(round - 1);
        return Task.WhenAll(BillByAggregate(), BillByActor(), PayInVain());

        async Task BillByAggregate()
        {
            if ((await Bookings.Execute("biller", new Bill(round))).IsDone)
                Milestone.BilledByAggregate.Reach(round);
        }

        async Task BillByActor()
        {
            if ((await Desk.Execute<int>(new Bill(round))).IsDone)
                Milestone.BilledByActor.Reach(round);
        }

        async Task PayInVain() => (await Bookings.Execute($"{Payer}{round}", new PayAndEnd())).ValueOrThrow();
    }

    public async Task Verify(int rounds)
    {
        var ofDesk = (await Desk.Query<Remarks>(new GetState())).ValueOrThrow().Texts;
        RequireOnce(UpTo(rounds).Where(Milestone.BilledByActor.IsReached), "billed ", ofDesk);
        RequireOnce(UpTo(rounds).Where(Milestone.BilledByAggregate.IsReached), "billed ", await Texts("biller"));
        RequireOnce(UpTo(rounds), "audited order-", ofDesk);
        RequireOnce(UpTo(rounds), "audited order-", await Texts("auditor"));

        // Below level 11, an erasure drops the calls that are still pending.
        var tips = await Texts("jar");
        RequireEqual(tips.Distinct(), tips);
    }

    private static void RequireOnce(IEnumerable<int> rounds, string prefix, IEnumerable<string> texts) => RequireEqual(
        rounds,
        texts.Where(text => text.StartsWith(prefix, StringComparison.Ordinal)).Select(text => int.Parse(text[prefix.Length..])).Order());

    private async Task<List<string>> Texts(string id) => [.. (await Bookings.Query<Remarks>(id, new GetState())).ValueOrThrow().Texts];
}

/// <summary>
/// Reports each order to an aggregate and to the desk, and completes the batch only in the next round, or for a purge. So a runner that
/// stops leaves commands whose keys its successor sends again, whichever version that is.
/// </summary>
public sealed class Auditor(AggregateClient bookings, SmrClient desk) : EventSubscriber("auditor", StartAt.Beginning)
{
    public override async Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
    {
        var lastRound = 0;
        foreach (var happened in events.Where(happened => happened.Event is Remarked { Text: "ordered" }))
        {
            var report = new Remark($"audited {happened.AggregateId}");
            (await bookings.Execute<object?>("auditor", report, new() { Key = happened.Key }, cancellationToken)).ValueOrThrow();
            (await desk.ExecuteWithKey<int>(report, happened.Key, cancellationToken: cancellationToken)).ValueOrThrow();
            lastRound = Math.Max(lastRound, int.Parse(happened.AggregateId["order-".Length..]));
        }

        await Milestone.AuditMayEnd.WaitFor(lastRound, cancellationToken);
    }
}
