using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka;
using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.History;
using Akka.Smr.Coordination;
using Akka.Smr.Persistence;
using Akka.Streams;
using Akka.Streams.Dsl;
using ReadOptions = Akka.Smr.Coordination.Keys.ReadOptions;

namespace Released;

internal static class Check
{
    private const int OrderCount = 40;

    private static readonly JsonSerializerOptions Json = new()
    {
        Converters = { new JsonStringEnumConverter(), new Sorted<KeyValuePair<string, int>, ImmutableDictionary<string, int>>(),
            new Sorted<Payment, ImmutableHashSet<Payment>>() },
    };

    private static readonly Booked[] OfAnn =
        [new(100, Payment.Voucher, "write"), new(-10, Payment.Card, "write"), new(200, Payment.Voucher, "write"),
            new(-20, Payment.Card, "write")];

    private static readonly Booked[] OfBob = [new(10, Payment.Card, "write"), new(20, Payment.Card, "write")];

    private static int _differences;

    public static async Task<int> Everything()
    {
        Node[] members = [.. Enumerable.Range(1, 3).Select(Node.Member)];
        foreach (var member in members)
            await Commands(member);
        await Contents(members[1]);
        await Expect("pending effect", "only Voucher", async () =>
        {
            await Node.Until("the statement is printed", async () => (await Funds(members[1], "bob")).Statement is not null);
            return (await Funds(members[1], "bob")).Statement;
        });
        await Expect("decisions", true, async () => (await members[1].Smr.Region("accounts").GetDecisions()).HandlersMayChange);
        await History(members[2]);
        await Keys(members[2]);
        await Diary("embedded journal", members[0].Diary("plain", false));
        foreach (var member in members)
            await Replicas(member);
        await NewWrites(members[0]);
        await Task.WhenAll(members.Select(member => member.System.Terminate()));

        await Backups();
        await Sites();
        return _differences;
    }

    /// <summary>
    /// Runs before a node's queries. Until a group has answered a command of this node, it may answer its queries in Akka's own JSON, which
    /// cannot carry the parcels' dictionaries.
    /// </summary>
    private static async Task Commands(Node node)
    {
        var (at, till, depot) = (node.Name, node.Smr.Client("till"), node.Smr.Client("depot"));
        await Expect($"{at}: actor's repeated commands", new[] { 3, 9 }, async () =>
            new[] { Value(await till.Execute<int>(new Sell(Parcel.Of(3)), "clerk", 3)),
                Value(await till.Execute<int>(new Sell(Parcel.Of(9)), "clerk", 9)) });
        await Expect($"{at}: tables' repeated command", 20, async () =>
            Value(await depot.Execute<int>(new Store(Parcel.Of(20)), "porter", 20)));
        await Expect($"{at}: aggregates' timers", Enumerable.Range(0, OrderCount).Select(order => order != 1), () =>
            Task.WhenAll(Enumerable.Range(0, OrderCount).Select(order => node.Ask<bool>("orders", $"order-{order}", new HasTimer()))));
    }

    /// <summary>What both the members and the node that was restored from the backups must hold.</summary>
    private static async Task Contents(Node node)
    {
        var (at, till, depot) = (node.Name, node.Smr.Client("till"), node.Smr.Client("depot"));
        await Expect($"{at}: actor's state", Parcels(1, 12), async () => Value(await till.Query<Sales>(new GetState())).Parcels);
        await Expect($"{at}: actor's timer", true, async () => Value(await till.Execute<bool>(new HasTimer())));
        await Expect($"{at}: actor's events", Parcels(1, 12), () => Sold(till));
        await Expect($"{at}: subscription", 2, async () => Value(await till.Subscribe("mailer")));

        await Expect($"{at}: tables", Shelves(), async () => Value(await depot.Query<Shelves>(new GetState())));

        await Expect($"{at}: repeated transactions", "Done 90 10 1, Failed at 0: only 90 left, Done 270 30 2", async () =>
            $"{await node.Buy(1, 10, 1)}, {await node.Buy(2, 1000, 99)}, {await node.Buy(3, 20, 2)}");
        await Expect($"{at}: aggregates' repeated commands", new[] { 100, 1 }, async () => new[]
        {
            await node.Ask<int>("accounts", "ann", new SmrCommand(new Book(100, Payment.Voucher), "teller", 1)),
            await node.Ask<int>("orders", "order-7", new SmrCommand(new Pack(Parcel.Of(8)), "packer", 1)),
        });
        await Expect($"{at}: aggregates in memory", new[] { OfAnn, OfBob, [] }, async () =>
            (await Task.WhenAll(Funds(node, "ann"), Funds(node, "bob"), Funds(node, "erased"))).Select(funds => funds.Bookings));
        await Expect($"{at}: aggregates on disk", Orders(), () => Orders(node, new GetState()));
        await Expect($"{at}: aggregate's events",
            OfAnn.Select((booked, i) => new { Sequence = i + 1, booked, InTransaction = i % 2 == 1 }), async () =>
            (await All(node, node.Smr.AggregateEventsById("accounts", "ann").Take(4))).Select(e =>
                new
                {
                    e.Happened.Sequence,
                    booked = e.Happened.Event,
                    InTransaction = e.Happened is { TransactionId: not null, Stamp: > 0 },
                }));
        await Expect($"{at}: events across a split", Enumerable.Range(2, OrderCount - 2).Select(order => Parcels(order + 1, 2)),
            async () =>
        {
            var events = await All(node, node.Smr.AggregateEvents("orders").Take(2 * OrderCount + 4));
            return Enumerable.Range(2, OrderCount - 2).Select(order =>
                events.Where(e => e.Happened.AggregateId == $"order-{order}").Select(e => ((Packed)e.Happened.Event).Parcel));
        });

        var journal = PersistenceQuery.Get(node.System).ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier);
        await Diary($"{at}: replicated journal", node.Diary("replicated", true));
        await Expect($"{at}: id whose events are all deleted", new Recovered(1, 1, [Noted.Of(100)]), () =>
            node.Diary("emptied", true).Ask<Recovered>(new GetState(), Node.Patience));
        await Expect($"{at}: events after a deletion", Enumerable.Range(5, 8).Select(Noted.Of), async () =>
            (await All(node, journal.CurrentEventsByPersistenceId("replicated", 0, long.MaxValue))).Select(e => e.Event));
        await Expect($"{at}: events by tag, as number@offset", "7@8 10@11", async () =>
            string.Join(' ', (await All(node, journal.CurrentEventsByTag("Card", Offset.NoOffset())))
                .Select(e => $"{((Noted)e.Event).Number}@{((Sequence)e.Offset).Value}")));
    }

    private static async Task History(Node node)
    {
        var history = node.Smr.History("accounts");
        await Expect("history by id", OfAnn, async () =>
        {
            await history.WaitUntilCurrent();
            return (await All(node, history.ReadJournal.CurrentEventsByPersistenceId(history.PersistenceIdOf("ann"), 0, long.MaxValue)))
                .Select(e => e.Event);
        });
        await Expect("history by tag", "accounts|ann 2, accounts|ann 4", async () =>
            string.Join(", ", (await All(node, history.ReadJournal.CurrentEventsByTag("debit", Offset.NoOffset())))
                .Select(e => $"{e.PersistenceId} {e.SequenceNr}")));
        await Expect("history of an erased aggregate", nameof(AggregateErased), async () =>
            (await All(node, history.ReadJournal.CurrentEventsByPersistenceId(history.PersistenceIdOf("erased"), 0, long.MaxValue)))
                .Single().Event.GetType().Name);
    }

    private static async Task Keys(Node node)
    {
        var keys = Coordination.Get(node.System).Keys;
        await Expect("key", "green", async () => (await keys.Get("colour"))?.Text);
        await Expect("key's history", "red", async () =>
            (await keys.Get("colour", new ReadOptions { Revision = (await keys.Get("colour"))!.ModRevision - 1 }))?.Text);
        await Expect("deleted key", null, () => keys.Get("gone"));
    }

    private static Task Diary(string what, IActorRef diary) => Expect(
        what, new Recovered(6, 12, [.. Enumerable.Range(1, 12).Select(Noted.Of)]), () =>
            diary.Ask<Recovered>(new GetState(), Node.Patience));

    /// <summary>A majority can hide a member whose folder did not open, so each member is asked for its own copy.</summary>
    private static async Task Replicas(Node node)
    {
        await Expect($"{node.Name}: healthy replicas", 12, node.AwaitHealthyReplicas);
        await Expect($"{node.Name}: own copy", new object[] { new Sales([.. Parcels(1, 12)]), Shelves(), OfAnn, Orders() }, async () =>
            new object[]
        {
            Value(await node.Smr.Client("till").Query<Sales>(new GetState(), ReadConsistency.Local)),
            Value(await node.Smr.Client("depot").Query<Shelves>(new GetState(), ReadConsistency.Local)),
            (await node.Ask<Funds>("accounts", "ann", new SmrQuery(new GetState(), ReadConsistency.Local))).Bookings,
            await Orders(node, new SmrQuery(new GetState(), ReadConsistency.Local)),
        });
    }

    /// <summary>Also shows that the transaction that was open at the crash has ended without effect, and has released its lock.</summary>
    private static async Task NewWrites(Node node)
    {
        await Expect($"{node.Name}: new transaction", "Done 240 60 3", () => node.Buy(4, 30, 3));
        await Expect($"{node.Name}: new row", 61, async () =>
            Value(await node.Smr.Client("depot").Execute<int>(new Store(Parcel.Of(61)), "porter", 61)));
        await Expect($"{node.Name}: new event", 13, () => node.Diary("replicated", true).Ask<long>(Noted.Of(13), Node.Patience));
    }

    private static async Task Backups()
    {
        await Expect("groups in the backups", new[] { 1, 1, 1, 5 }, () => Task.FromResult(
            new[] { "till", "depot", "journal", "regions" }.Select(name => SmrBackups.Verify($"{name}.backup").Groups.Count).ToArray()));

        var node = Node.Restored();
        await Expect("restored: regions resume", true, async () =>
        {
            foreach (var region in new[] { "accounts", "orders" })
                await Node.Until($"{region} resumes", async () => Value(await node.Smr.Region(region).ResumeAfterRestore()));
            return true;
        });
        await Commands(node);
        await Contents(node);
        await NewWrites(node);
        await node.System.Terminate();
    }

    private static async Task Sites()
    {
        var (east, west) = (Node.Site("east"), Node.Site("west"));
        await Expect("roles of the sites", "Standby Primary", async () =>
        {
            await Node.Until("both sites have a role", () =>
                Task.FromResult(east.Smr.Site.Role != SiteRole.Starting && west.Smr.Site.Role != SiteRole.Starting));
            return $"{east.Smr.Site.Role} {west.Smr.Site.Role}";
        });
        await Expect("the standby follows", Parcels(1, 3), async () =>
        {
            var index = (await west.Smr.Client("till").Execute<int>(new Sell(Parcel.Of(3)), "clerk", 3)).Index;
            return Value(await east.Smr.Client("till").Query<Sales>(new GetState(), ReadBound.AtLeast(index))).Parcels;
        });
    }

    private static IEnumerable<Parcel> Parcels(int first, int count) => Enumerable.Range(first, count).Select(Parcel.Of);

    private static Shelves Shelves()
    {
        int[] all = [.. Enumerable.Range(1, 60)];
        int[] kept = [.. all.Where(number => number is not (>= 5 and < 10 or >= 28 and < 33))];
        return new Shelves(
            60, [.. kept.Select(Parcel.Of)], kept, [.. all.Where(int.IsEvenInteger).OrderDescending().Select(number => (long)number)],
            [.. all.Select(number => $"00{number:X2}{number:X2}00FF")]);
    }

    /// <summary>Order 0 ended after the first round and started again, and order 1 ended after the second.</summary>
    private static IEnumerable<IEnumerable<Parcel>> Orders() =>
        [Parcels(2, 1), [], .. Enumerable.Range(2, OrderCount - 2).Select(order => Parcels(order + 1, 2)), Parcels(1, 2)];

    private static async Task<IEnumerable<IEnumerable<Parcel>>> Orders(Node node, object query) =>
        (await Task.WhenAll(Enumerable.Range(0, OrderCount).Select(order => $"order-{order}").Append("bought")
            .Select(id => node.Ask<Contents>("orders", id, query)))).Select(contents => contents.Parcels);

    private static Task<Funds> Funds(Node node, string id) => node.Ask<Funds>("accounts", id, new GetState());

    private static async Task<IEnumerable<Parcel>> Sold(SmrClient till)
    {
        List<PublishedEvent> events = [];
        while (events.Count < 12)
            events.AddRange(await till.ReadEvents(after: events.LastOrDefault()?.Sequence ?? 0));
        return events.Select(published => ((Sold)published.Event).Parcel);
    }

    private static Task<IImmutableList<T>> All<T>(Node node, Source<T, NotUsed> source) =>
        source.RunWith(Sink.Seq<T>(), node.System.Materializer());

    private static T Value<T>(SmrResult<T> result) =>
        result.IsDone ? result.Value! : throw new InvalidOperationException($"{result.Outcome}: {result.Detail}");

    /// <summary>Compares two values by their contents. An exception or a timeout counts as a difference.</summary>
    private static async Task Expect<T>(string what, object? expected, Func<Task<T>> read)
    {
        string wanted = JsonSerializer.Serialize(expected, Json), seen;
        try
        {
            seen = JsonSerializer.Serialize<object?>(await read().WaitAsync(Node.Patience), Json);
        }
        catch (Exception failure)
        {
            seen = $"{failure.GetType().Name}: {failure.Message}";
        }

        if (seen == wanted)
        {
            Console.WriteLine($"ok       {what}");
            return;
        }

        _differences++;
        var from = Math.Max(0, seen.AsSpan().CommonPrefixLength(wanted) - 60);
        Console.WriteLine($"DIFFERS  {what}: {Excerpt(seen)} instead of {Excerpt(wanted)}");

        string Excerpt(string text) => text[from..Math.Min(text.Length, from + 300)];
    }

    /// <summary>Writes a hashed collection in an order that is the same in every process.</summary>
    private sealed class Sorted<TItem, TCollection> : JsonConverter<TCollection> where TCollection : IEnumerable<TItem>
    {
        public override TCollection Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, TCollection value, JsonSerializerOptions options) =>
            writer.WriteStringValue(string.Join(' ', value.Select(item => $"{item}").Order(StringComparer.Ordinal)));
    }
}
