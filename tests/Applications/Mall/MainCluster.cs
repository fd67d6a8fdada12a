using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.History;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Akka.Smr.Retries;
using Akka.Streams.Dsl;
using static Released.Expectations;
using static Released.Support;

namespace Released;

/// <summary>Checks the members n1 to n3, and the nodes that restore their backup and their archive.</summary>
internal static class MainCluster
{
    public static Task FromBackup() => Restored("from-backup", "restore-from = \"cluster.backup\"");

    public static Task FromArchive() =>
        Restored("from-archive", $"restore-from = \"backups/_cluster.archive\", restore-at = \"{Load<string>("time")}\"");

    /// <summary>Each restored node gets its own copy of the projections' database, whose positions the restore has kept.</summary>
    private static async Task Restored(string name, string settings)
    {
        var folder = Directory.CreateDirectory($"{name}-projections").Name;
        foreach (var file in Directory.GetFiles("projections"))
            File.Copy(file, $"{folder}/{Path.GetFileName(file)}");

        var node = Node.Restored(name, settings);
        await Expect($"{name}: regions resume", async () =>
        {
            foreach (var region in Node.Regions)
                await Until($"{region} resumes", async () => (await node.Smr.Region(region).ResumeAfterRestore()).ValueOrThrow());
        });
        await Contents(node, last: 10, folder);
        await Expect($"{name}: the version of a lost command", "[Conflict, Conflict]", () =>
            Each(Node.Baskets, async region => (await node.Call(region, 12, Node.Version(region, 11))).Failure));
        await Host.Stop(node);
    }

    public static async Task Members()
    {
        var members = Node.Members();
        await Contents(members[1], last: 11, "projections");
        await Expect("n1: a persistent actor in the groups' folder", "[first, second]", () => members[0].Note("second"));

        // A majority can hide a member whose folder did not open, or whose replay has contradicted a receipt or a state hash.
        foreach (var member in members)
        {
            await Expect($"{member.Name}: no replica has a fault", () => member.UntilLevel(9, Node.Groups));
            object[] expected = [Enumerable.Repeat(member.Stock(12), 4), "[-15, -15, -14]"];
            await Eventually($"{member.Name}: its own copy", expected, async () =>
                new object[] { await States(member, ReadConsistency.Local), await Balances(member, ReadConsistency.Local) });
        }

        await Host.Stop(members);
    }

    /// <summary>Checks the data of the members and of the restored nodes. It adds the parcel after the last.</summary>
    private static async Task Contents(Node node, int last, string projections)
    {
        var at = node.Name;
        var next = last + 1;
        await Expect($"{at}: states", Enumerable.Repeat(node.Stock(last), 4), () => States(node, ReadConsistency.Linearizable));
        await Expect($"{at}: level 9", () => node.UntilLevel(9, Node.Groups));
        foreach (var group in Node.Actors)
        {
            await Expect($"{at}: {group}'s keys, and a new command", UpTo(next).Select(node.Slip), () =>
                Each(UpTo(next), async number => (await node.AddWithKey(group, number)).ValueOrThrow()));
        }

        foreach (var region in Node.Baskets)
            await Calls(node, region, last);
        await Failures(node);
        await Expect($"{at}: results of FluentResults", "[no weight for -1, no weight for -2, 10, 20, no weight for -3]", () =>
            Each([-1, -2, 1, 2, -3], async number => await node.Weigh(number) is var result && result.IsFailed
                ? result.Errors.Single().Message
                : $"{result.Value}"));
        await Expect($"{at}: retries of transactions, and a new one", UpTo(3).Select(node.Slip), () =>
            Each(UpTo(3), async number => (await node.Buy(number)).Reply<Slip>(1)));

        var history = node.Smr.History("carts");
        var ofAnn = UpTo(next).Select(number => $"{node.Parcel(number)} {Pairs(Node.Metadata(number))}");
        var bought = UpTo(3).Select(number => $"{node.Parcel(number)} [user=buyer {number}]");
        foreach (var (id, expected) in new[] { ("ann", ofAnn), ("bought", bought) })
        {
            await Expect($"{at}: events and metadata of {id}, in the feeds", new[] { expected, expected }, () =>
                Each(Node.Baskets, async region => (await node.All(node.Smr.AggregateEventsById(region, id).Take(expected.Count())))
                    .Select(e => $"{((Added)e.Happened.Event).Parcel} {Pairs(e.Happened.Metadata)}")));
            await Expect($"{at}: events and metadata of {id}, in the history", expected, async () =>
            {
                await history.WaitUntilCurrent(CancellationToken.None);
                return (await node.All(history.ReadJournal.CurrentEventsByPersistenceId(history.PersistenceIdOf(id), 0, long.MaxValue)))
                    .Select(envelope => $"{((Added)envelope.Event).Parcel} {Pairs(envelope.Metadata())}");
            });
        }

        await Projected(node, new Projections(projections), next);
        await Topics(node);
        await Wallets(node);
        await Bookings(node);
    }

    private static async Task Calls(Node node, string region, int last)
    {
        var at = $"{node.Name}: {region}";
        var firsts = UpTo(last).Select(number => $"{node.Slip(number)} {Node.Version(region, number)}");
        await Expect($"{at}: retries get their first replies and versions", firsts, () => Each(UpTo(last), async number =>
        {
            var first = await node.Call(region, number, Node.Version(region, number - 1));
            return $"{first.ValueOrThrow()} {first.Version}";
        }));
        var expected = $"{Node.Version(region, last)} Conflict {node.Slip(last + 1)}";
        await Expect($"{at}: the current version, a conflict and a new command", expected, async () =>
            $"{(await node.Smr.Aggregates(region).Query<Stock>("ann", new GetState())).Version} "
            + $"{(await node.Call(region, last + 1, Node.Version(region, last - 1))).Failure} "
            + $"{(await node.Call(region, last + 1, Node.Version(region, last))).ValueOrThrow()}");
    }

    /// <summary>A lookup runs no handler, so it shows what is stored.</summary>
    private static async Task Failures(Node node)
    {
        foreach (var round in UpTo(2))
        {
            var refused = $"Refused {new NoSuchParcel(-round)}";
            string[] both = [refused, "Threw "];
            string[] keys = [$"refused {round}", $"threw {round}"];
            object[] stored = [Enumerable.Repeat(both, 4), refused];
            await Expect($"{node.Name}: stored failures of round {round}", stored, async () => new object[]
            {
                await Each(Node.Actors.Concat(Node.Baskets), name => Each(keys, key =>
                    Stored(Node.Actors.Contains(name) ? node.Smr.Client(name).LookUpKey(key) : node.Smr.LookUpKey(name, "ann", key)))),
                await Stored(node.Smr.LookUpKey("orders", "bought", $"buy {-round}")),
            });

            // A session does not compare a retry with its first command. These would succeed if they ran.
            await Expect($"{node.Name}: failures in the sessions of round {round}", Enumerable.Repeat(both, 2), () =>
                Each(Node.Actors, group => Each(UpTo(2), async sequence =>
                {
                    var first = await node.Smr.Client(group).Execute<Slip>(new Add(node.Parcel(50)), $"session {round}", sequence);
                    return $"{first.Failure} {first.RefusalValue}";
                })));
            var retried = both.SelectMany(outcome => Enumerable.Repeat(outcome, 6)).Append($"{refused} 1");
            await Expect($"{node.Name}: retries of the failures of round {round}", retried, () => node.Failures(round));
        }

        static async Task<string> Stored(Task<SmrResult<SmrKeyOutcome>> lookup) =>
            (await lookup).ValueOrThrow() is var found ? $"{found.Failure} {found.RefusalValue}" : "";
    }

    private static async Task Projected(Node node, Projections projections, int last)
    {
        await Expect($"{node.Name}: projections start", () => projections.Start(node.Smr));
        foreach (var source in Projections.Sources)
        {
            var expected = UpTo(last).Where(number => number != Projections.Skipped).Select(number =>
                $"{(number < Projections.Stuck ? "write" : "check")} {node.Parcel(number)} "
                + $"{(source == "till" ? "" : Pairs(Node.Metadata(number)))}");
            await Expect($"{node.Name}: the projection of {source} continues", expected, async () =>
            {
                await node.Smr.Projection($"of-{source}").WaitUntilCurrent();
                return await projections.Lines(source);
            });
        }

        await Expect($"{node.Name}: skipped events", "[of-carts -1 3, of-orders 1 3, of-till 0 3]", () =>
            projections.Rows("select projection || ' ' || feed || ' ' || event_number from smr_skipped order by projection"));
    }

    /// <summary>The waiting topics are compacted only here, from the keys that were stored when they had records already.</summary>
    private static async Task Topics(Node node)
    {
        string[] topics = ["compacted-1", "compacted-2", "waiting-1", "waiting-2"];
        const string Records = "[[a=3, b=4], [a=3, b=4], [a=1, =2, a=3, b=4], [a=1, =2, a=3, b=4]]";
        await Expect($"{node.Name}: topics that have become compacted", Records, () => Each(topics, node.Records));
        await Expect($"{node.Name}: new records", () => Task.WhenAll(topics.Select(async topic =>
        {
            await node.Compact(topic, TimeSpan.FromSeconds(1));
            await node.Send(topic, "b", 5);
        })));
        await Eventually($"{node.Name}: their compaction continues", topics.Select(_ => "[a=3, b=5]"), () => Each(topics, node.Records));
    }

    /// <summary>Ann and Bob were rebuilt. Without its stored hash, Cleo's wallet would be `Unverified`.</summary>
    private static async Task Wallets(Node node)
    {
        var at = node.Name;
        await Expect($"{at}: two rebuilt wallets, and a wrong one", "[-13, -13, 12]", () => Balances(node, ReadConsistency.Linearizable));
        object[] events = [new Spent(5), new Spent(7), nameof(AggregateRebuilt), new Spent(1)];
        await Expect($"{at}: the events of a rebuilt wallet", events, async () =>
            (await node.All(node.Smr.AggregateEventsById("wallets", "bob").Take(4)))
                .Select(e => e.Happened.Event is AggregateRebuilt ? nameof(AggregateRebuilt) : e.Happened.Event));
        await Expect($"{at}: a further rebuild", "[ann Unchanged, bob Unchanged, cleo Rebuilt]", async () =>
        {
            List<string> outcomes = [];
            await foreach (var result in node.Wallets.Rebuild(version: 2, new() { DryRun = false }))
                outcomes.Add($"{result.Id} {result.Outcome}");
            return outcomes.Order(StringComparer.Ordinal);
        });
        await Expect($"{at}: the wallets' keys, and new commands", "[[12, -15], [12, -15], [12, -14]]", () =>
            Each(["ann", "bob", "cleo"], id => Each([7, 2], async amount =>
                (await node.Wallets.Execute<int>(id, new Spend(amount), new() { Key = $"spend {amount}" })).ValueOrThrow())));
    }

    /// <summary>The work of Ann and Bob is set aside, Cleo's was being retried, and Dora's effect was pending.</summary>
    private static async Task Bookings(Node node)
    {
        var at = node.Name;
        var region = node.Smr.Region("bookings");
        var stored = Load<string[]>("set-aside");
        await Expect($"{at}: work that is set aside", $"{Show(stored)} 4 [[booked], [booked]]", async () =>
            await node.SetAside() is var (work, failures) ? $"{Show(work)} {failures} {Show(await Each(["ann", "bob"], Texts))}" : "");
        await Expect($"{at}: Bob's timer is discarded, and the rest is retried", "[True, True, True, True]", () =>
            Each(stored, async work => (await (work == "bob timer:expiry"
                ? region.DiscardSetAsideWork("bob", "timer:expiry")
                : region.RetrySetAsideWork(work[..3], work[4..]))).ValueOrThrow()));
        (string, string, bool)[] guests =
            [("ann", "earlier", true), ("bob", "earlier", false), ("cleo", "earlier", true), ("dora", "now", false)];
        foreach (var (guest, effect, expires) in guests)
        {
            // Version 1.4.0 has stored its timers and results without the user. Its pending effect has all entries.
            var metadata = $"causation=bookings/{guest}/{Load<string>($"booking-{guest}")}, correlation=trip of {guest}";
            var ofResult = effect == "now" ? $"{metadata}, user={guest}" : metadata;
            string[] texts = ["booked", $"charged {effect} for {guest} [{ofResult}]", $"expired {node.Parcel(2)} [{metadata}]"];
            await Eventually($"{at}: {guest}'s work runs once, with its metadata", texts[..(expires ? 3 : 2)], () => Texts(guest));
        }

        await Expect($"{at}: no work remains", 0, async () => (await node.SetAside()).Work.Length);

        async Task<IEnumerable<string>> Texts(string guest) =>
            (await node.Smr.Aggregates("bookings").Query<Notes>(guest, new GetState())).ValueOrThrow().Texts.Order(StringComparer.Ordinal);
    }

    private static async Task<IEnumerable<Stock>> States(Node node, ReadConsistency consistency) =>
        (await Each(Node.Baskets, async region =>
            (await node.Smr.Aggregates(region).Query<Stock>("ann", new GetState(), consistency)).ValueOrThrow()))
            .Concat(await Each(Node.Actors, group => node.State(group, consistency)));

    private static Task<List<int>> Balances(Node node, ReadConsistency consistency) =>
        Each(["ann", "bob", "cleo"], async id => (await node.Wallets.Query<int>(id, new GetState(), consistency)).ValueOrThrow());
}
