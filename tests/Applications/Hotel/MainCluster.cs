using Akka.Smr;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Akka.Smr.Topics;
using Akka.Streams.Dsl;
using static Released.Expectations;
using static Released.Support;

namespace Released;

/// <summary>Checks n1 to n3. A later version may raise the level further, so no group must have an exact one.</summary>
internal static class MainCluster
{
    private static readonly string[] EndedIds = [.. UpTo(4).Select(number => $"closed-{number}")];
    private static readonly string[] ReusedIds = [.. UpTo(4).Select(number => $"reused-{number}")];

    public static async Task Members()
    {
        var members = Node.Members(new Partner());
        await Contents(members[1], last: 11, "projections");

        // A majority can hide a member whose folder did not open, or whose replay has contradicted a receipt or a state hash.
        foreach (var member in members)
        {
            await Expect($"{member.Name}: no replica has a fault", () => member.UntilLevel(10, Node.Groups));
            await Eventually($"{member.Name}: its copy", Enumerable.Repeat(Stock.Of(12), 9), () => States(member, ReadConsistency.Local));
        }

        await Task.WhenAll(Node.Erased.Select(async region =>
        {
            await Erasures.Check(members[2], region, purged: ["early", "late"], unpurged: ["unpurged-1", "unpurged-2"]);
            await Expect($"n3: {region}: a purge", () => members[2].Purge(region));
            await Erasures.Check(members[0], region, purged: Erasures.Guests[1..], unpurged: []);
        }));
        await Host.Stop(members);
    }

    /// <summary>Checks what both the members and the restored nodes must hold, and adds the parcel after the last.</summary>
    public static async Task Contents(Node node, int last, string projections)
    {
        var at = node.Name;
        var next = last + 1;
        var versions = Load<Dictionary<string, string>>("versions");
        var script = Line.Script(1, last);
        await Expect($"{at}: states", Enumerable.Repeat(Stock.Of(last), 9), () => States(node, ReadConsistency.Linearizable));
        await Expect($"{at}: level 10", () => node.UntilLevel(10, Node.Groups));
        await Expect($"{at}: the till's keys, and a new command", UpTo(next).Select(Slip.Of), () => Each(UpTo(next), node.AddToTill));
        await Expect($"{at}: retries", script.Select(line => $"{Slip.Of(line.Number)} {versions[$"{line}"]}"), () =>
            Each(script, async line =>
            {
                var first = await node.Add(line);
                return $"{first.ValueOrThrow()} {first.Version}";
            }));
        await Expect($"{at}: new commands", Line.Script(next, next).Select(_ => Slip.Of(next)), () =>
            Each(Line.Script(next, next), async line =>
            {
                var added = await node.Add(line);
                versions[$"{line}"] = $"{added.Version}";
                return added.ValueOrThrow();
            }));

        foreach (var region in Node.Baskets)
            await Histories(node, region, next, versions);
        await Task.WhenAll(Reads(node, new Readers(node.Smr, projections), last), StoredWork.Check(node), ConsumerGroups(node));
    }

    private static Task ConsumerGroups(Node node) => Expect($"{node.Name}: consumer groups of a topic", "[5, 9]", () =>
        Each(UpTo(2), async round =>
            (await node.All(ReplicatedTopics.Get(node.System).Client().Consume("mail", $"consumer-{round}").Take(1)))[0].Record.Value![0]));

    /// <summary>The links of some of these events lead across the split, and those of all across chunks.</summary>
    private static async Task Histories(Node node, string region, int last, Dictionary<string, string> versions)
    {
        var at = $"{node.Name}: {region}";
        var histories = Line.Ids.Select(id =>
            UpTo(last).Select(number => $"{number} {Parcel.Of(number)} {versions[$"{new Line(region, id, number)}"]}"));
        var ended = $"[1 {new Added(Parcel.Of(1))} False, 2 {new Closed()} True] {Stock.Of(1)}";

        await Expect($"{at}: Events", histories, () => Each(Line.Ids, async id =>
            (await node.Events(region, id)).Select(e => $"{e.Sequence} {((Added)e.Event).Parcel} {e.Version}")));
        await Expect($"{at}: QueryAt", Line.Ids.Select(_ => new[] { Stock.Of(3), Stock.Of(8) }), () =>
            Each(Line.Ids, id => Each([3, 8], sequence => At(id, sequence))));
        await Expect($"{at}: aggregates that have ended", EndedIds.Select(_ => ended), () =>
            Each(EndedIds, async id => $"{await Events(id)} {await At(id, 1)}"));
        await Expect($"{at}: ids that were used again", ReusedIds.Select(_ => $"[1 {new Added(Parcel.Of(2))} False]"), () =>
            Each(ReusedIds, Events));

        async Task<Stock> At(string id, int sequence) =>
            (await node.Smr.Aggregates(region).QueryAt<Stock>(id, new GetState(), sequence)).ValueOrThrow();

        async Task<string> Events(string id) => Show((await node.Events(region, id)).Select(e => $"{e.Sequence} {e.Event} {e.IsLast}"));
    }

    private static async Task Reads(Node node, Readers readers, int last)
    {
        await Expect($"{node.Name}: readers start", async () =>
        {
            await readers.Start();
            readers.Subscribe("paused-mailer", StartAt.Now, "orders");
            readers.Subscribe("new-mailer", StartAt.Beginning, Node.Baskets);
        });

        var script = Line.Script(1, last + 1);
        var identities = Load<string[]>("events")[..Line.Script(1, last).Length];
        await Expect($"{node.Name}: a new subscriber gets the order of the live run", script, () => readers.CurrentLines("new-mailer"));
        await Expect($"{node.Name}: it gets the same keys, versions and times", identities, () =>
            Task.FromResult(readers.Delivered("new-mailer").Take(identities.Length).Select(Line.Identity)));
        await StuckReaders(node, readers, script);
        await StoppedReaders(node, readers, script);
    }

    private static async Task StuckReaders(Node node, Readers readers, Line[] script)
    {
        var at = node.Name;
        Line[] unread = [.. script.SkipWhile(line => line != Line.Stuck)];
        var rows = Rows("write", script.Except(unread).Except(Line.Skipped)).Concat(Rows("check", unread)).ToList();
        await Expect($"{at}: a projection of two regions continues", rows, () => readers.CurrentTable("stuck"));
        await Expect($"{at}: its skipped events", "[stuck/carts ann 3, stuck/orders cleo 4]", () =>
            readers.Rows("select projection || ' ' || aggregate_id || ' ' || event_number from smr_skipped order by projection"));
        await Expect($"{at}: it applies them", $"2 {Show(rows.Concat(Rows("check", Line.Skipped)))}", async () =>
            $"{await node.Smr.Projection("stuck").RetrySkipped()} {Show(await readers.CurrentTable("stuck"))}");
        await Expect($"{at}: a subscriber of two regions continues", unread, () => readers.CurrentLines("stuck-mailer"));
        await Expect($"{at}: it gets its skipped events", $"2 {Show(unread.Concat(Line.Skipped))}", async () =>
            $"{await node.Smr.Projection("stuck-mailer").RetrySkipped()} {Show(await readers.CurrentLines("stuck-mailer"))}");
    }

    private static async Task StoppedReaders(Node node, Readers readers, Line[] script)
    {
        var at = node.Name;
        Line[] carts = [.. script.Where(line => line.Region == "carts")];
        Line[] orders = [.. script.Where(line => line.Region == "orders")];
        ProjectionClient[] paused = [node.Smr.Projection("paused"), node.Smr.Projection("paused-mailer")];
        var beforePause = Rows("write", carts.Where(line => line.Number <= 5)).ToList();
        var afterPause = Rows("check", carts.Where(line => line.Number > 5));

        await Eventually($"{at}: a projection and a subscriber are paused", "[Paused True, Paused True]", () =>
            Task.FromResult(Show(paused.Select(reader => $"{reader.Status.State} {reader.Status.IsPausedByOperator}"))));
        await Expect($"{at}: they have not run", $"{Show(beforePause)} 0", async () =>
            $"{Show(await readers.Table("paused"))} {readers.Delivered("paused-mailer").Length}");
        await Expect($"{at}: they resume", () => Task.WhenAll(paused.Select(reader => reader.Resume())));
        await Expect($"{at}: the projection continues", beforePause.Concat(afterPause), () => readers.CurrentTable("paused"));
        await Expect($"{at}: the subscriber continues", orders.Where(line => line.Number > 5), () => readers.CurrentLines("paused-mailer"));

        await Expect($"{at}: a projection that has committed stays stopped", true, async () =>
            (await Task.WhenAny(readers.CurrentTable("committed"))).Exception?.InnerException is InvalidOperationException);
        await Expect($"{at}: it is rebuilt", () => node.Smr.Projection("committed").Rebuild());
        await Eventually($"{at}: it has all events", Rows("check", orders), () => readers.Table("committed"));
    }

    private static IEnumerable<string> Rows(string verb, IEnumerable<Line> lines) => lines.Select(line => $"{verb} {line}");

    private static async Task<IEnumerable<Stock>> States(Node node, ReadConsistency consistency) =>
        (await Each(Line.Script(1, 1), line => node.State<Stock>(line.Region, line.Id, consistency)))
            .Append(await node.State<Stock>("till", consistency));
}
