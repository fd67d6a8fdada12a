using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Byzantine;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Byzantine;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Retries;
using Akka.Smr.Topics;
using Akka.Streams.Dsl;
using static Released.Support;

namespace Released;

/// <summary>Compares the stored folders, the backup and the archive with what version 1.2.0 has written.</summary>
internal static class Check
{
    private static int _differences;

    public static async Task<int> Everything()
    {
        await Expect("groups and shards in the backup", 8, () => Task.FromResult(SmrBackups.Verify("cluster.backup").Groups.Count));
        await Task.WhenAll(Task.Run(Validators), RestoredAndMembers());
        return _differences;
    }

    /// <summary>The members start last, because they write to the archive.</summary>
    private static async Task RestoredAndMembers()
    {
        var archive = $"restore-from = \"{Node.Archive}\", restore-at = \"{Load<string>("time")}\"";
        await Task.WhenAll(Node.Restored(archive, isOfUpgrade: false).Select(Restored));
        await Members();
    }

    private static async Task Restored(Node node)
    {
        await Expect($"{node.Name}: regions resume", true, async () =>
        {
            await node.ResumeRegions();
            return true;
        });
        await Contents(node, last: 12);
        await Ledger(node.Name, node.Ledger, Node.PolicyAfterRestore, sold: 12);
        await node.System.Terminate();
    }

    private static async Task Members()
    {
        var members = Node.Members();
        var node = members[1];
        await Contents(node, last: 13);
        await Expect("commit quorum", 2, async () => (await members[3].Smr.Status("till")).CommitQuorum);
        await Expect("the producer's retries, a gap and its next batch", "offset 1, offset 3, error 45, offset 4", async () =>
            $"{await node.Click(1)}, {await node.Click(3)}, {await node.Click(9)}, {await node.Click(4)}");
        await Expect("a consumer resumes", "9", async () =>
            Text((await node.All(node.Topics.Consume("mail", "mailer-2").Take(1)))[0].Record.Value));

        await Expect("new commands", Enumerable.Repeat(Slip(14), 4), () => AddEverywhere(node, 14));
        await Expect("new transaction", $"{Slip(7)} {Slip(7)}", () => node.Buy(7));
        await Expect("new event in the journal", 13, () => node.System.ActorOf(Props.Create<Diary>()).Ask<long>(Noted.Of(13), Patience));
        await Expect("exports and processing resume", Enumerable.Repeat(UpTo(14), 3), async () =>
        {
            node.StartCopying();
            await node.UntilCopied(14);
            return new[] { await node.Values("sales"), await node.Values("invoices"), await node.Values("carted", "ann") };
        });
        await Ledger(node.Name, node.Ledger, LedgerPolicy.Load("client/audit.policy"), sold: 14);

        // A majority can hide a member whose folder did not open, or whose replay has contradicted a receipt or a state hash.
        foreach (var member in members)
        {
            var hasAll = member != members[3];
            await Expect($"{member.Name}: healthy, with its own copy", Enumerable.Repeat(Stock.Of(UpTo(14)), hasAll ? 4 : 1), async () =>
            {
                foreach (var group in hasAll ? Node.Groups : ["till"])
                {
                    await Until($"{group} is healthy", async () =>
                        await member.Smr.Status(group) is { IsHealthy: true, Leader: not null, MissingEvents: 0 } status
                        && status.AppliedIndex == status.CommitIndex);
                }

                return hasAll
                    ? await States(member, ReadConsistency.Local)
                    : [await State(member.Smr.Client("till"), ReadConsistency.Local)];
            });
        }
    }

    /// <summary>Checks the data that both the members and the restored nodes must have.</summary>
    private static async Task Contents(Node node, int last)
    {
        var (at, till) = (node.Name, node.Smr.Client("till"));
        foreach (var number in new[] { 3, 8 })
            await Expect($"{at}: retries with key {number}", Enumerable.Repeat(Slip(number), 4), () => AddEverywhere(node, number));
        foreach (var group in Node.Actors)
        {
            var client = node.Smr.Client(group);
            await Expect($"{at}: {group}'s reused, failed and unused key", $"{Slip(2)} Failed NotFound", async () =>
                $"{(await client.ExecuteWithKey<Slip>(new Add(Parcel.Of(99)), "key 2")).FirstOutcome?.Reply} "
                + $"{(await client.LookUpKey("key -1")).ValueOrThrow().State} "
                + $"{(await client.LookUpKey($"key {last + 1}")).ValueOrThrow().State}");
        }

        foreach (var number in UpTo(6))
        {
            await Expect($"{at}: transaction {number}, repeated and altered", $"{Slip(number)} {Slip(number)} Rejected", async () =>
                $"{await node.Buy(number)} {await node.Buy(number, parcel: 99)}");
        }

        await Expect($"{at}: states", Enumerable.Repeat(Stock.Of(UpTo(last)), 4), () => States(node, ReadConsistency.Linearizable));
        await Expect($"{at}: timer", true, async () => (await till.Execute<bool>(new HasTimer())).ValueOrThrow());
        await Expect($"{at}: events", UpTo(last).Select(Parcel.Of), () => Events(till, last));
        foreach (var region in Node.Regions)
        {
            await Expect($"{at}: other {region}", Enumerable.Repeat(Stock.Of(UpTo(2)), 10).Append(Stock.Of(UpTo(6))), () =>
                Task.WhenAll(UpTo(10).Select(id => $"basket-{id}").Append("bought")
                    .Select(id => node.Ask<Stock>(region, id, new GetState()))));
            await Expect($"{at}: events of {region}", UpTo(last).Select(Parcel.Of), async () =>
                (await node.All(node.Smr.AggregateEventsById(region, "ann").Take(last))).Select(e => ((Added)e.Happened.Event).Parcel));
        }

        await Expect($"{at}: journal", $"snapshot 6, last 12: {string.Join(' ', UpTo(12).Select(Noted.Of))}", () =>
            node.System.ActorOf(Props.Create<Diary>()).Ask<string>(new GetState(), Patience));
        await Expect($"{at}: tag after a deletion", UpTo(12).Skip(2).Select(Noted.Of), async () =>
            (await node.All(node.Journal.CurrentEventsByTag("notes", Offset.NoOffset()))).Select(e => e.Event));
        await Expect($"{at}: tag from a stored offset", new[] { 7, 9, 11 }.Select(Noted.Of), async () =>
            (await node.All(node.Journal.CurrentEventsByTag("odd", Offset.Sequence(Load<long>("offset"))))).Select(e => e.Event));

        await Expect($"{at}: records", UpTo(12).Skip(1).Select(i => $"{i - 1} to {i} {i} t{i} {i}"), async () =>
            (await node.All(node.Topics.ReadCurrent("mail"))).Select(record =>
                $"{record.Offset} {record.KeyText} {Text(record.Value)} "
                + $"{Text(record.Headers.Single().Value)} {record.Timestamp.ToUnixTimeSeconds()}"));
        await Expect($"{at}: compacted topic", "[1, 10, 11, null]", () => node.Values("prices"));
        await Expect($"{at}: from a stored position", "[10, 11, null]", () => node.Values("prices", from: Load<TopicPosition>("position")));
        await Expect($"{at}: Kafka's batches", UpTo(4).Select(i => $"click {i - 1}"), () => node.Values("clicks"));
        await Expect($"{at}: groups' lag", "[billing 0, mailer-1 8, mailer-2 4]", async () =>
            (await node.Topics.Status()).ConsumerGroups.Select(group => $"{group.Name} {group.Lag}").Order(StringComparer.Ordinal));
    }

    /// <summary>Does not compare origins, so that a later version may keep or change one at a restart.</summary>
    private static async Task Ledger(string at, LedgerClient ledger, LedgerPolicy policy, int sold)
    {
        var verifier = new LedgerVerifier(policy, LedgerCheckpoint.Load($"client/{ledger.Name}.checkpoint"));
        await Expect($"{at}: stored proofs", "[deed 1, deed 2]", async () =>
        {
            var latest = await ledger.Append(Bytes("deed 3"));
            verifier.Verify(Bytes("deed 3"), latest);
            List<string> entries = [];
            foreach (var round in UpTo(2))
            {
                var proof = LedgerProof.Load($"client/{ledger.Name}-{round}.proof");
                new LedgerVerifier(LedgerPolicy.Load($"client/{ledger.Name}.policy")).Verify(Bytes($"deed {round}"), proof);
                entries.Add(Text((await new LedgerVerifier(policy, proof.Checkpoint).Prove(proof.Index, ledger)).Entry));
            }

            return entries;
        });
        await Expect($"{at}: a repeated and a new ledger transaction", "True True 35", async () =>
            $"{(await ledger.Submit(new EndorsedTransaction(Load<byte[]>($"{ledger.Name}-endorsed")))).IsApplied} "
            + $"{(await ledger.Submit(new Deposit("ann", 5))).IsApplied} {await ledger.Get<int>("ann")}");
        await Expect($"{at}: audit from a stored checkpoint", new object[] { 3, 2, 0, UpTo(sold), UpTo(520) }, async () =>
        {
            List<string> entries = [];
            var report = await verifier.Audit(ledger, (_, entry) => entries.Add(Text(entry.ToArray())));
            return new object[] { report.AppliedTransactions, report.Conflicts, report.Gaps, Numbers("sold "), Numbers("line ").Order() };

            IEnumerable<int> Numbers(string prefix) =>
                entries.Where(entry => entry.StartsWith(prefix, StringComparison.Ordinal))
                    .Select(entry => int.Parse(entry[prefix.Length..]));
        });
    }

    /// <summary>West loses its replicas first, so it replays the stored blocks and verifies their recorded results.</summary>
    private static async Task Validators()
    {
        Directory.Delete("validators/west-till/replica", recursive: true);
        Directory.Delete("validators/west-register/replica", recursive: true);
        Validator[] tills = [];
        await Expect("validators: start", 4, async () => (tills = await Consortium.Start()).Length);
        if (tills.Length == 0)
            return;

        using ByzantineClient bob = Consortium.Connect("amended", "bob"), clerk = Consortium.Connect("register", "ann");
        await Expect("validators: state", Stock.Of(UpTo(6)), async () => (await bob.Query<Stock>(new GetState())).ValueOrThrow());
        await Expect("validators: timer", true, async () => (await bob.Execute<bool>(new HasTimer())).ValueOrThrow());
        await Expect("validators: new command", Slip(7), async () => (await bob.Execute<Slip>(new Add(Parcel.Of(7)))).ValueOrThrow());
        foreach (var till in tills)
        {
            object[] expected = [UpTo(7).Select(Parcel.Of), Stock.Of(UpTo(7))];
            await Expect($"validators: {till.Status.Name}'s own copy", expected, async () =>
                new object[] { await Events(till.Replica, 7), await State(till.Replica, ReadConsistency.Local) });
        }

        await Ledger("validators", clerk.AsLedger(), LedgerPolicy.Load("client/register.policy"), sold: 0);
        await Expect("validators: healthy", true, async () =>
        {
            foreach (var client in new[] { bob, clerk })
            {
                await Until("all are at one height, without a problem", async () => await client.Status() is var all
                    && all.All(one => one is { Problem: null, Accused.Count: 0 } && one.Height == all[0].Height));
            }

            return true;
        });
    }

    public static Slip Slip(int number) => new(number, Parcel.Of(number));

    public static Task<Slip[]> AddEverywhere(Node node, int number) => Task.WhenAll(
        Node.Actors.Select(async group => (await node.AddWithKey(group, number)).ValueOrThrow())
            .Concat(Node.Regions.Select(region => node.AddWithKey(region, "ann", number))));

    private static async Task<Stock> State(SmrClient group, ReadConsistency consistency) =>
        (await group.Query<Stock>(new GetState(), consistency)).ValueOrThrow();

    public static Task<Stock[]> States(Node node, ReadConsistency consistency) => Task.WhenAll(
        Node.Actors.Select(group => State(node.Smr.Client(group), consistency))
            .Concat(Node.Regions.Select(region => node.Ask<Stock>(region, "ann", new SmrQuery(new GetState(), consistency)))));

    public static async Task<IEnumerable<Parcel>> Events(SmrClient till, int count)
    {
        List<PublishedEvent> events = [];
        while (events.Count < count)
            events.AddRange(await till.ReadEvents(after: events.LastOrDefault()?.Sequence ?? 0));
        return events.Select(published => ((Added)published.Event).Parcel);
    }

    /// <summary>Compares two values by their text. An exception or a timeout counts as a difference.</summary>
    private static async Task Expect<T>(string what, object? expected, Func<Task<T>> read)
    {
        string wanted = Show(expected), seen;
        try
        {
            seen = Show(await read().WaitAsync(Patience));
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

        Interlocked.Increment(ref _differences);
        var from = Math.Max(0, seen.AsSpan().CommonPrefixLength(wanted) - 60);
        Console.WriteLine($"DIFFERS  {what}: {Excerpt(seen)} instead of {Excerpt(wanted)}");

        string Excerpt(string text) => text[from..Math.Min(text.Length, from + 300)];
    }
}
