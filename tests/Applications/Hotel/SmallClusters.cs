using Akka.Smr;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using static Released.Expectations;
using static Released.Support;

namespace Released;

/// <summary>Checks the clusters beside the main one. The setting that has held level 9 is gone, so the held groups rise.</summary>
internal static class SmallClusters
{
    public static Task Held() => TillAndCarts("held", wasHeld: true, [.. Host.Held.Select(name => Host.Small(name))]);

    public static async Task Singles()
    {
        await TillAndCarts("risen", wasHeld: false, [Host.Small("risen")]);
        await TillAndCarts("table", wasHeld: false, [Host.Small("table")]);
    }

    /// <summary>A call with another key than its first would settle twice.</summary>
    public static async Task Unanswered()
    {
        var callee = Host.Callee();
        var caller = Host.Caller();
        var answered = $"answered {new Slip(1, Parcel.Of(3))}";
        await Eventually("calls: repeated calls get their first replies", $"[booked, {answered} for ann] [booked, {answered}]", async () =>
            $"{Show(await caller.Texts("bookings", "ann"))} {Show(await caller.DeskTexts("bob"))}");
        await Expect("calls: each has taken effect once", "[[settled in write], [settled in write]]", () =>
            Each(["payee of ann", "payee of bob"], payee => callee.Texts("payees", payee)));
        await Host.Stop(caller, callee);
    }

    /// <summary>Each reduced ticket has a property that this build lacks, so it must not run. The full ones must.</summary>
    public static async Task Newer()
    {
        var printer = new Printer();
        var host = Host.Newer(printer);
        await Eventually("newer: full tickets are sold", "10 10 [prepared, sold]", async () =>
            $"{await host.State<int>("sold-full")} {await host.State<int>("timer-full")} {Show(await host.Texts("stalls", "timer-full"))}");
        foreach (var group in new[] { "sold-reduced", "timer-reduced" })
            await Eventually($"newer: {group} stops", true, async () => (await host.Status(group)).FaultKind != 0);
        await Expect("newer: the aggregate's timer and the effects wait", "[prepared] 0 [10, 10]", async () =>
            $"{Show(await host.Texts("stalls", "timer-reduced"))} {await host.State<int>("effect-reduced")} {Show(printer.Prices)}");
        await Host.Stop(host);
    }

    public static Task HeldSlot(string? server) => OnDump("held-slots.sql", server, connection =>
        TillAndCarts("held slot", wasHeld: true, [Host.Slotted("risen-slot", "risen-slot", connection, size: 1)]));

    /// <summary>
    /// Nodes at new addresses take over the slots of holders that have crashed. On timeline 1, the stored record shows them a failover that
    /// they cannot prove harmless. On timeline 2, it shows them that the failover is decided.
    /// </summary>
    public static Task Slots(int timeline, string? server, params string[] names) => OnDump("slots.sql", server, connection =>
    {
        var at = $"slots on timeline {timeline}";
        Host[] hosts = [.. names.Select(name => Host.Slotted(name, names[0], connection, size: 3))];
        return TillAndCarts(at, wasHeld: false, hosts, () =>
            Eventually($"{at}: warnings of a failover", Enumerable.Repeat(timeline == 1, 2), () =>
                Each(["till", "carts.0"], async group => (await hosts[0].Status(group)).Following!.Failover is not null)));
    });

    private static async Task OnDump(string file, string? server, Func<string, Task> check)
    {
        if (server is null)
        {
            Console.WriteLine($"SKIPPED  {file}: there is no PostgreSQL server for it");
            return;
        }

        await using var database = new Database(server);
        await database.Load(file);
        await check(database.Connection);
    }

    /// <summary>Checks four parcels, a subscriber, and an erasure without a purge. It then stops the hosts.</summary>
    private static async Task TillAndCarts(string at, bool wasHeld, Host[] hosts, Func<Task>? more = null)
    {
        var host = hosts[0];
        await Eventually($"{at}: states", Enumerable.Repeat(Stock.Of(4), 2), () => host.BothStates());
        await Expect($"{at}: keys, and new commands", UpTo(5).Select(number => Enumerable.Repeat(Slip.Of(number), 2)), () =>
            Each(UpTo(5), host.AddToBoth));
        foreach (var member in hosts)
        {
            await Expect($"{at}: no replica on {member.Name} has a fault", () => member.UntilLevel(10, Host.SmallGroups));
            await Eventually($"{at}: the copy on {member.Name}", Enumerable.Repeat(Stock.Of(5), 2), () =>
                member.BothStates(ReadConsistency.Local));
        }

        await Events(at, wasHeld, host);
        await Expect($"{at}: a purge completes the erasure", "[Added, AggregateErased] [AggregateErased]", async () =>
        {
            var before = await Gone();
            await host.Purge("carts");
            return $"{before} {await Gone()}";
        });
        await (more?.Invoke() ?? Task.CompletedTask);
        await Host.Stop(hosts);

        async Task<string> Gone() =>
            Show((await host.Feed("carts", new Pad(1))).Where(e => e.AggregateId == "gone").Select(e => e.Event.GetType().Name));
    }

    /// <summary>The subscriber of a held cluster has waited for level 10 since parcel 3.</summary>
    private static async Task Events(string at, bool wasHeld, Host host)
    {
        await Expect($"{at}: events of the till", Stock.Of(5).Parcels, async () =>
        {
            List<PublishedEvent> events = [];
            while (events.Count < 5)
                events.AddRange(await host.Smr.Client("till").ReadEvents(after: events.LastOrDefault()?.Sequence ?? 0));
            return events.Select(published => ((Added)published.Event).Parcel);
        });
        await Expect($"{at}: Events and QueryAt", $"{Show(Stock.Of(5).Parcels)} {Stock.Of(3)}", async () =>
            $"{Show((await host.Events("carts", "ann")).Select(e => ((Added)e.Event).Parcel))} "
            + $"{(await host.Smr.Aggregates("carts").QueryAt<Stock>("ann", new GetState(), 3)).ValueOrThrow()}");
        await Expect($"{at}: the subscriber", wasHeld ? "[3, 4, 5]" : "[5]", async () =>
        {
            var readers = new Readers(host.Smr, host.Name);
            readers.Subscribe("mailer", StartAt.Now, "carts");
            await host.Smr.Projection("mailer").WaitUntilCurrent();
            return readers.Delivered("mailer").Select(e => e.Sequence);
        });
    }
}
