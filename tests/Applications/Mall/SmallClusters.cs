using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Retries;
using Akka.Streams.Dsl;
using static Released.Expectations;
using static Released.Support;

namespace Released;

/// <summary>Checks the clusters that have only the group "till" and the region "carts". Each has another storage or history.</summary>
internal static class SmallClusters
{
    /// <summary>The groups that were held at level 8 rise, and the region that has replicated commands switches to decisions.</summary>
    public static async Task Singles()
    {
        foreach (var name in new[] { "held", "table", "hyperion", "commands" })
        {
            var host = Host.Alone(name);
            await TillAndCarts(name, host);
            await Expect($"{name}: a typed call", host.Slip(6), async () =>
                (await host.Smr.Aggregates("carts").Execute<Slip>("ann", new Add(host.Parcel(6)), new() { Key = "key 6" })).ValueOrThrow());
            await Expect($"{name}: the application's persistent actor", "[first, second]", () => host.Note("second"));
            await Expect($"{name}: new snapshots", () => host.Snapshot(Host.SmallGroups));
            await Host.Stop(host);
        }
    }

    public static async Task Fork()
    {
        Host[] hosts = [Host.Forked("survivor"), Host.Forked("replaced", "bootstrap = join")];
        var survivor = hosts[0];
        var till = survivor.Smr.Client("till");
        var carts = survivor.Smr.Region("carts");
        await TillAndCarts("fork", hosts);
        await Expect("fork: a kept and a lost index, and a lost key", "Done NotHandled NotFound NotFound", async () =>
            $"{(await till.Query<Stock>(new GetState(), ReadBound.AtLeast(Load<long>("kept-index")))).Outcome} "
            + $"{(await till.Query<Stock>(new GetState(), ReadBound.AtLeast(Load<long>("lost-index")))).Rejection} "
            + $"{(await till.LookUpKey("key 99")).ValueOrThrow().State} "
            + $"{(await survivor.Smr.LookUpKey("carts", "ann", "key 99")).ValueOrThrow().State}");

        // Only the terms that a fork records from level 9 on prove that the successor has all of an old log.
        var early = Host.Forked("early");
        var leftOut = Host.Forked("left-out");
        await Expect("fork: an old member without a lost command is added again", () =>
            Until("it is added", async () => (await survivor.Smr.Client("kiosk").AddMember("early", Host.Address("early"))).IsDone));
        await Expect("fork: it runs", () => early.UntilLevel(9, "kiosk"));
        await Eventually("fork: it has the successor's state", early.Stock(4), () => early.State("kiosk", ReadConsistency.Local));
        await Eventually("fork: an old member with a lost command stops", "Superseded", async () =>
            (await leftOut.Status("till")).FaultKind);
        await Expect("fork: its replicas are kept until they are discarded", async () =>
        {
            await Until("the shard's replica is discarded", async () =>
                (await carts.DiscardSupersededReplicas("left-out", true)).ValueOrThrow().Contains(1));
            await Until("the till's replica is discarded", async () =>
                (await till.DiscardSupersededReplica(Host.Address("left-out"), true)).ValueOrThrow());
        });
        await Host.Stop([.. hosts, early, leftOut]);
    }

    public static async Task Moves()
    {
        Host[] hosts = [.. new[] { "m2", "m3", "m4" }.Select(name => Host.Mover(name, "m2", size: 3))];
        await TillAndCarts("moves", hosts);

        // A node whose folder did not open would have become a new member, with another name.
        await Expect("moves: the members keep their names", Host.SmallGroups.Select(_ => Load<string[]>("movers")), async () =>
        {
            await Task.WhenAll(hosts.Select(host => host.UntilReady()));
            return await Each(Host.SmallGroups, hosts[0].Members);
        });
        await Host.Stop(hosts);
    }

    public static async Task Revived()
    {
        var host = Host.Revived("revived");
        await TillAndCarts("revived", host);
        await Host.Stop(host);
    }

    /// <summary>This comes before the start of the groups, because a running group writes a missing marker again.</summary>
    public static async Task Markers()
    {
        Host[] hosts = [Host.Revived("revived-again"), Host.Mover("empty", "empty", 1)];
        foreach (var (host, reason) in hosts.Zip(["was already restored from", "was bootstrapped before"]))
        {
            foreach (var group in new[] { "till", "carts.0" })
            {
                await Eventually($"markers: {group} does not start on {host.Name}", reason, async () =>
                    Dump(await host.Status(group)).Contains(reason) ? reason : "no refusal");
            }
        }

        await Host.Stop(hosts);
    }

    /// <summary>Three nodes at new addresses take over the slots of holders that have crashed.</summary>
    public static async Task Slots()
    {
        if (Environment.GetEnvironmentVariable(Database.Variable) is not { } server)
        {
            Console.WriteLine($"SKIPPED  slots: {Database.Variable} names no PostgreSQL server");
            return;
        }

        await using var database = new Database(server);
        await database.Load("slots.sql");
        Host[] hosts = [.. new[] { "s5", "s6", "s7" }.Select(name => Host.Slotted(name, "s5", database.Connection))];
        await TillAndCarts("slots", hosts);
        await Host.Stop(hosts);
    }

    /// <summary>Checks the data of the small clusters: four parcels and a refusal.</summary>
    private static async Task TillAndCarts(string at, params Host[] hosts)
    {
        var host = hosts[0];
        await Expect($"{at}: states", new[] { host.Stock(4), host.Stock(4) }, () => host.BothStates());
        await Expect($"{at}: keys, and new commands", UpTo(5).Select(number => new[] { host.Slip(number), host.Slip(number) }), () =>
            Each(UpTo(5), host.AddToBoth));

        // Level 8 stores only the reason of a refusal.
        await Expect($"{at}: a refusal", $"Failed {nameof(NoSuchParcel)} {(at == "held" ? null : new NoSuchParcel(-1))}", async () =>
            (await host.Smr.Client("till").LookUpKey("key -1")).ValueOrThrow() is var stored
                ? $"{stored.State} {stored.Detail} {stored.RefusalValue}"
                : "");
        await Expect($"{at}: events of the till", host.Stock(5).Parcels, async () =>
        {
            List<PublishedEvent> events = [];
            while (events.Count < 5)
                events.AddRange(await host.Smr.Client("till").ReadEvents(after: events.LastOrDefault()?.Sequence ?? 0));
            return events.Select(published => ((Added)published.Event).Parcel);
        });
        await Expect($"{at}: events of the cart", host.Stock(5).Parcels, async () =>
            (await host.All(host.Smr.AggregateEventsById("carts", "ann").Take(5))).Select(e => ((Added)e.Happened.Event).Parcel));
        foreach (var member in hosts)
        {
            await Expect($"{at}: no replica on {member.Name} has a fault", () => member.UntilLevel(9, Host.SmallGroups));
            await Eventually($"{at}: the copy on {member.Name}", new[] { host.Stock(5), host.Stock(5) }, () =>
                member.BothStates(ReadConsistency.Local));
        }
    }
}
