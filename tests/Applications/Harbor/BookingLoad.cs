using Akka.Actor;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Akka.Smr.Retries;
using Akka.Streams;
using Akka.Streams.Dsl;
using static Released.Support;

namespace Released;

/// <summary>
/// Numbered rounds of effects, calls, erasures and work that is set aside, in the group "desk" and the region "bookings". They need
/// feature level 10. Any node can continue with the next round.
/// </summary>
internal sealed class BookingLoad
{
    private readonly ActorSystem _system;
    private readonly Smr _smr;
    private readonly PayoutLoad _payouts;

    /// <summary>Starts the group, the region and its subscribers.</summary>
    public BookingLoad(ActorSystem system)
    {
        _system = system;
        _smr = Smr.Get(system);
        _smr.StartAggregates("bookings", Props.Create<Booking>(), effects: new Partner().ToProps());
        _smr.Start("desk", Props.Create<Desk>(), new Partner().ToProps());
        _ = _smr.RunSubscriber("bookings", new Notifier(Desk));
        _payouts = new PayoutLoad(_smr);
    }

    private AggregateClient Bookings => _smr.Aggregates("bookings");

    private RegionClient Region => _smr.Region("bookings");

    private SmrClient Desk => _smr.Client("desk");

    public async Task ResumeAfterRestore()
    {
        await Until("the bookings resume", async () => (await Region.ResumeAfterRestore()).ValueOrThrow());
        await Until("the desk resumes", async () => (await Desk.ResumeAfterRestore()).IsDone);
    }

    public Task Write(int round)
    {
        Milestone.Begun.Reach(round);
        return Task.WhenAll(
            Send("ann", new Book(round)),
            SendToDesk(new Book(round)),
            Send($"order-{round}", new Order(round)),
            EndEarly(),
            Erase(),
            _payouts.Write(round));

        async Task EndEarly()
        {
            await Send($"late-{round}", new Leave(round));
            await Send($"late-{round}", new Close());
        }

        async Task Erase()
        {
            await Send($"guest-{round}", new Tip());
            await Eventually("the guest is erased", () => Bookings.Erase($"guest-{round}"));
        }
    }

    /// <summary>Checks that the work of every round has taken effect once, or is pending or set aside.</summary>
    public async Task Verify(int rounds)
    {
        await Eventually("the aggregates' work is done", () => VerifyAggregates(rounds));
        await Eventually("the actor's work is done", () => VerifyDesk(rounds));
        await Eventually("the other work is set aside", () => VerifySetAside(rounds));
        await Eventually("the bills and reports are done", () => _payouts.Verify(rounds));

        var texts = await Texts("ann");
        RequireEqual(texts, await Events("ann"));
        foreach (var sequence in new[] { 1, (texts.Count + 1) / 2, texts.Count })
            RequireEqual(texts.Take(sequence), (await Bookings.QueryAt<Remarks>("ann", new GetState(), sequence)).ValueOrThrow().Texts);
        await VerifyErasures(rounds);
    }

    /// <summary>Retries the work that is set aside. That of the last round stays, because its refund is still pending.</summary>
    public async Task Repair(int rounds)
    {
        await Verify(rounds);
        foreach (var round in UpTo(rounds - 1).Where(round => !Milestone.Repaired.IsReached(round)))
        {
            Milestone.Repaired.Reach(round);
            await Send($"late-{round}", new Remark("again"));
        }

        foreach (var work in (await SetAsideWork()).Where(work => work.AggregateId != $"order-{rounds}"))
            Require((await Region.RetrySetAsideWork(work.AggregateId, work.Name)).ValueOrThrow());
        await SendToDesk(new Repair(rounds - 1));
        (await Desk.RetrySetAsideWork()).ValueOrThrow();
        await Verify(rounds);
    }

    public async Task Purge(int rounds)
    {
        await Verify(rounds);
        Milestone.AuditMayEnd.Reach(rounds);
        await Eventually("the purge is complete", async () =>
        {
            var report = await Bookings.Purge();
            Require(report.IsComplete, Show(report.Remaining));
        });
        foreach (var round in UpTo(rounds))
            Milestone.Purged.Reach(round);
        await VerifyErasures(rounds);
    }

    private static Task Eventually(string what, Func<Task> step) => Until(what, async () =>
    {
        await step();
        return true;
    });

    private static string TextOf(object happened) => happened is Remarked remarked ? remarked.Text : happened.GetType().Name;

    private static bool HasNext(int round) => Milestone.Begun.IsReached(round + 1);

    private static IEnumerable<string> Sorted(IEnumerable<string> texts) => texts.Order(StringComparer.Ordinal);

    private static IEnumerable<string> Only(string prefix, IEnumerable<string> texts) =>
        texts.Where(text => text.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>The calls of 2.0.0 can overtake each other, and ordered effects cannot.</summary>
    private static void VerifyCaller(string caller, int rounds, List<string> texts)
    {
        RequireEqual(UpTo(rounds).Select(round => $"booked {round}"), Only("booked", texts));
        RequireEqual(UpTo(rounds).Where(HasNext).SelectMany(round => UpTo(2).Select(one => $"stage {round}.{one}")), Only("stage", texts));
        RequireEqual(Sorted(UpTo(rounds).Select(round => $"answered paid by {caller} {round}")), Sorted(Only("answered", texts)));
    }

    private async Task VerifyAggregates(int rounds)
    {
        VerifyCaller("ann", rounds, await Texts("ann"));
        var payments = UpTo(rounds).SelectMany(round => new[] { $"paid by ann {round}", $"paid by desk {round}" });
        RequireEqual(Sorted(payments), Sorted(await Texts("payee")));
        foreach (var round in UpTo(rounds))
        {
            var isRepaired = Milestone.Repaired.IsReached(round);
            RequireEqual(isRepaired ? "[ordered, shipped]" : "[ordered]", await Texts($"order-{round}"));
            RequireEqual(isRepaired ? "[again, refunded]" : "[]", await Texts($"late-{round}"));
        }
    }

    private async Task VerifyDesk(int rounds)
    {
        List<string> texts = [.. (await Desk.Query<Remarks>(new GetState())).ValueOrThrow().Texts];
        VerifyCaller("desk", rounds, texts);
        var reminders = UpTo(rounds).Where(Milestone.Repaired.IsReached).Select(round => $"reminded {round}");
        RequireEqual(Sorted(reminders), Sorted(Only("reminded", texts)));
        RequireEqual((await Texts("ann")).Select(text => $"notified of {text}"), Only("notified", texts));
    }

    private async Task VerifySetAside(int rounds)
    {
        int[] failing = [.. UpTo(rounds).Where(round => !Milestone.Repaired.IsReached(round))];
        var givenUp = failing.Select(round => $"order-{round} effect");
        var late = failing.Where(HasNext).Select(round => $"late-{round} late");
        var listed = (await SetAsideWork()).Select(work => $"{work.AggregateId} {work.Name.Split(':')[0]}");
        RequireEqual(Sorted(givenUp.Concat(late)), Sorted(listed));

        // Only the leader counts an actor's timers.
        var status = await Desk.Status();
        var leader = status.Members.FirstOrDefault(member => member.Name == status.Leader);
        Require(leader is not null, "the desk has a leader");
        RequireEqual(failing.Length, (await Desk.StatusOf(leader!)).SetAsideTimers);
    }

    private async Task<IEnumerable<SetAsideWork>> SetAsideWork() => (await Region.GetSetAsideWork()).ValueOrThrow().Work
        .Where(work => !work.AggregateId.StartsWith(PayoutLoad.Payer, StringComparison.Ordinal));

    /// <summary>The feeds keep the events of an erased guest until a purge. The state and <c>Events</c> lose them at once.</summary>
    private async Task VerifyErasures(int rounds)
    {
        foreach (var guest in UpTo(rounds).Select(round => $"guest-{round}"))
        {
            RequireEqual("[]", await Texts(guest));
            RequireEqual($"[{nameof(AggregateErased)}]", await Events(guest));
        }

        HashSet<string> erased = [];
        var feed = await _smr.AggregateEvents("bookings").Select(one => one.Happened).TakeWhile(happened => !IsLastErasure(happened))
            .RunWith(Sink.Seq<AggregateEvent>(), _system.Materializer()).WaitAsync(Patience);
        RequireEqual(
            Sorted(UpTo(rounds).Where(round => !Milestone.Purged.IsReached(round)).Select(round => $"guest-{round}")),
            Sorted(feed.Where(happened => TextOf(happened.Event) == "secret").Select(happened => happened.AggregateId)));

        bool IsLastErasure(AggregateEvent happened) =>
            happened.Event is AggregateErased && erased.Add(happened.AggregateId) && erased.Count == rounds;
    }

    private async Task<List<string>> Events(string id)
    {
        List<string> texts = [];
        await foreach (var happened in Bookings.Events(id))
            texts.Add(TextOf(happened.Event));
        return texts;
    }

    private async Task Send(string id, object command) => (await Bookings.Execute(id, command)).ValueOrThrow();

    private async Task SendToDesk(object command) => (await Desk.Execute<int>(command)).ValueOrThrow();

    private async Task<List<string>> Texts(string id) => [.. (await Bookings.Query<Remarks>(id, new GetState())).ValueOrThrow().Texts];
}
