using System.Collections;
using Akka.Actor;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Byzantine;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Retries;
using Akka.Smr.TestKit;
using Akka.Streams.Dsl;
using static Released.Support;

namespace Released;

/// <summary>A later version may raise the level further, so no group must have an exact one.</summary>
internal static class Check
{
    private static int _differences;

    public static async Task<int> Everything()
    {
        await Files();
        await Restored(Node.Restored("from-backup", "restore-from = \"cluster.backup\""));
        await Restored(Node.Restored(
            "from-archive", $"restore-from = \"backups/_cluster.archive\", restore-at = \"{Load<string>("time")}\""));
        await Members();
        await Singles();
        await Fork();
        await Validators();
        return _differences;
    }

    private static async Task Files()
    {
        await Expect("the files of stored types pass", "done", () => Task.FromResult(Try(CompareTypes)));
        File.WriteAllText(
            "client/Depot.types", File.ReadAllText("client/Depot.types").Replace("  Price: decimal", "  Price: decimal\n  Tax: string"));
        await Expect("a member that the code lacks fails them", nameof(StoredTypesException), () =>
            Task.FromResult(Try(CompareTypes)));
        await Expect("groups in the backup", Node.Groups.Where(group => !group.EndsWith(".0")).Order(StringComparer.Ordinal), () =>
            Task.FromResult(SmrBackups.Verify("cluster.backup").Groups.Select(group => group.Group).Order(StringComparer.Ordinal)));
        await Expect("replay of a region in the backup", true, () =>
            Task.FromResult(ShardReplayCheck.OfRegionIn<Basket>("cluster.backup", "carts").DecodedStates > 0));
        await Expect("etcd's snapshot file", "coordination", () =>
            Task.FromResult(SmrBackups.Verify("etcd.snapshot").Groups.Single().Group));
        await Expect("audit of a static copy", 3, async () =>
            (await new LedgerVerifier(LedgerPolicy.Load("client/audit.policy")).Audit(new FolderLedgerSource("client/mirror")))
                .AppliedTransactions);

        static void CompareTypes()
        {
            StoredTypesCheck.Of<Till>(Path.GetFullPath("client/Till.types"), results: [typeof(Slip), typeof(Added)]);
            StoredTypesCheck.Of<Depot>(Path.GetFullPath("client/Depot.types"), results: [typeof(Slip)]);
            StoredTypesCheck.Of(Props.Create<Basket>(), Path.GetFullPath("client/Basket.types"), [typeof(Slip)]);
        }

        static string Try(Action action)
        {
            try
            {
                action();
                return "done";
            }
            catch (StoredTypesException)
            {
                return nameof(StoredTypesException);
            }
        }
    }

    private static async Task Restored(Node node)
    {
        await Expect($"{node.Name}: regions resume", true, async () =>
        {
            foreach (var region in Node.Regions.Append("shelves"))
                await Until($"{region} resumes", async () => (await node.Smr.Region(region).ResumeAfterRestore()).ValueOrThrow());
            return true;
        });
        await Contents(node, last: 12);
        await Expect($"{node.Name}: open transactions are aborted", "0 [before] [before] [billing 2]", async () =>
            $"{(await node.Topics.Status()).OpenTransactions.Count} {Show(await node.Values("open-1"))} "
            + $"{Show(await node.Values("open-2"))} {Show(await Offsets(node))}");
        await Ledgers(node, keepsOrigins: false);
        await node.System.Terminate();
    }

    private static async Task Members()
    {
        var members = Node.Members();
        var node = members[1];
        var kafka = new Kafka(members[1]);
        await Contents(node, last: 13);
        await Expect("the removed group returns with its data", $"{Slip(2)} {Stock.Of(UpTo(2))}", async () =>
            $"{(await node.AddWithKey("kiosk", 2)).ValueOrThrow()} {await node.State("kiosk")}");
        await Expect("topic settings", "LogAppendTime 123", async () =>
            $"{await kafka.Get("stamped", "message.timestamp.type")} {await kafka.Get("stamped", "segment.jitter.ms")}");
        await Expect("open transactions, and what they hold back", "[open-1 1, open-2 1] [before] [before] [billing 2]", async () =>
            $"{Show(await OpenTransactions(node))} "
            + $"{Show(await node.Values("open-1"))} {Show(await node.Values("open-2"))} {Show(await Offsets(node))}");
        await Expect("one continues and commits, one is aborted", "True [before, open, more] [before] [billing 2, open-1 4]", async () =>
        {
            await kafka.Send(Load<Producer>("open-1"), "open-1", 1, "more");
            await kafka.End(Load<Producer>("open-1"), commits: true);
            return $"{await node.Topics.AbortTransaction("open-2")} {Show(await node.Values("open-1"))} "
                + $"{Show(await node.Values("open-2"))} {Show(await Offsets(node))}";
        });
        await Expect("a transactional id keeps its producer", $"{Load<Producer>("open-1").Id} True", async () =>
            await kafka.Register("open-1") is var next ? $"{next.Id} {next.Epoch > Load<Producer>("open-1").Epoch}" : "");
        await Expect("new commands", Enumerable.Repeat(Slip(14), 4), () => AddEverywhere(node, 14));
        await Ledgers(node, keepsOrigins: true);

        // A majority can hide a member whose folder did not open, or whose replay has contradicted a receipt or a state hash.
        foreach (var member in members)
        {
            await Expect($"{member.Name}: healthy, with its own copy", Enumerable.Repeat(Stock.Of(UpTo(14)), 4), async () =>
            {
                foreach (var group in Node.Groups)
                    await Healthy(member, group);
                return await States(member, ReadConsistency.Local);
            });
        }

        await Task.WhenAll(members.Select(member => member.System.Terminate()));
    }

    /// <summary>What both the members and the restored nodes must hold.</summary>
    private static async Task Contents(Node node, int last)
    {
        var at = node.Name;
        await Expect($"{at}: states", Enumerable.Repeat(Stock.Of(UpTo(last)), 4), () => States(node, ReadConsistency.Linearizable));
        await Expect($"{at}: level 8", true, async () =>
        {
            await node.UntilLevel(8, Node.Groups);
            return true;
        });
        await Expect($"{at}: retries of every key", UpTo(last).Select(number => Enumerable.Repeat(Slip(number), 4)), () =>
            Task.WhenAll(UpTo(last).Select(number => AddEverywhere(node, number))));
        foreach (var group in new[] { "till", "depot" })
        {
            var client = node.Smr.Client(group);
            await Expect($"{at}: {group}'s reused, failed and unused key", $"{Slip(4)} Failed NotFound", async () =>
                $"{(await client.ExecuteWithKey<Slip>(new Add(Parcel.Of(99)), "key 4")).FirstOutcome?.Reply} "
                + $"{(await client.LookUpKey("key -1")).ValueOrThrow().State} "
                + $"{(await client.LookUpKey($"key {last + 1}")).ValueOrThrow().State}");
        }

        await Expect($"{at}: events", UpTo(last).Select(Parcel.Of), () => Events(node.Smr.Client("till"), last));
        foreach (var region in Node.Regions)
        {
            await Expect($"{at}: events of {region}", UpTo(last).Select(Parcel.Of), async () =>
                (await node.All(node.Smr.AggregateEventsById(region, "ann").Take(last))).Select(e => ((Added)e.Happened.Event).Parcel));
        }

        await Expect($"{at}: a state with its own delegate and comparer", "25 20 17 15 10", () =>
            node.Ask<string>("shelves", "top", new Put(17)));
        await Stamps(node, last);

        await Expect($"{at}: journal", new[] { UpTo(85).Skip(20), UpTo(28).Select(i => 3 * i) }, () =>
            Task.WhenAll(new[] { "diary", "other" }.Select(id => node.Diary(id).Ask<int[]>(new GetState(), Patience))));
        await Expect($"{at}: a range across rows of the index, with a new event", UpTo(86).Skip(35), async () =>
        {
            await node.Diary("diary").Ask<long>(new Noted(86), Patience);
            return (await node.All(node.Journal.CurrentEventsByPersistenceId("diary", 36, 999))).Select(e => ((Noted)e.Event).Number);
        });

        foreach (var round in UpTo(2))
        {
            const string Denied = "etcdserver: permission denied";
            await Expect($"{at}: etcd's user clerk-{round}", $"True True yes, done, {Denied}, {Denied}", async () =>
            {
                var clerk = await node.Etcd.As($"clerk-{round}");
                var key = $"clerk-{round}/large";
                return $"{(await clerk.Get(key)).SequenceEqual(Etcd.Large(round))} "
                    + $"{(await node.Store.Keys.Get(key))!.Value.Span.SequenceEqual(Etcd.Large(round))} "
                    + $"{Text(await clerk.Get("shop/open"))}, {await Etcd.Outcome(clerk.Put($"clerk-{round}/new", [1]))}, "
                    + $"{await Etcd.Outcome(clerk.Put("shop/open", [1]))}, {await Etcd.Outcome(clerk.Get($"clerk-{3 - round}/large"))}";
            });
        }

        await Expect($"{at}: etcd's root, no user and a wrong password", "[clerk-1, clerk-2, root] False False", async () =>
            $"{Show((await (await node.Etcd.As("root")).Call("auth/user/list", new { }))["users"])} "
            + $"{await Etcd.Outcome(node.Etcd.Get("shop/open")) == "done"} "
            + $"{await Etcd.Outcome(node.Etcd.Call("auth/authenticate", new { name = "root", password = "wrong" })) == "done"}");

        await Expect($"{at}: committed records", "[0 committed 1, 4 committed 2]", async () =>
            (await node.All(node.Topics.ReadCurrent("output"))).Select(record => $"{record.Offset} {Text(record.Value)}"));
        await Expect($"{at}: records with the time of their append", "[stamped 1 True, stamped 2 True]", async () =>
            (await node.All(node.Topics.ReadCurrent("stamped"))).Select(record => $"{Text(record.Value)} {record.Timestamp.Year > 2025}"));
    }

    /// <summary>Past states do not survive a restart. A stored stamp must therefore give the right answer, or none.</summary>
    private static async Task Stamps(Node node, int last)
    {
        (string, string, object)[] reads = [("carts", "bought", new Count()), ("orders", "bought", new Count())];
        var stamps = UpTo(2).Select(round => $"{Load<long>($"stamp-{round}")} {round}");
        await Expect($"{node.Name}: transactions keep their stamps", stamps, async () =>
            (await Task.WhenAll(node.Buy(3), node.Buy(4))).Select(result => $"{result.Stamp} {result.Reply<Slip>(1).Count}"));
        await Expect($"{node.Name}: a read at a stored stamp", true, async () => await node.Smr.ReadTogetherAt(Load<long>("stamp-1"), reads)
            is { Rejection: SmrRejection.StateGone } or { IsDone: true, Replies: [1, 1] });
        await Expect($"{node.Name}: reads at a new stamp", $"True [2, 2] [3, 3] [ann {last}, bought 2]", async () =>
        {
            var stamp = (await node.Smr.CurrentStamp("carts", "orders")).ValueOrThrow();
            var later = await node.Buy(5);
            List<string> all = [];
            await foreach (var reply in node.Smr.ReadAllAt<int>(stamp, "orders", new Count()))
                all.Add($"{reply.Id} {reply.Value}");
            return $"{Load<long>("stamp-2") <= stamp && stamp < later.Stamp} {Show((await node.Smr.ReadTogetherAt(stamp, reads)).Replies)} "
                + $"{Show((await node.Smr.ReadTogetherAt(later.Stamp, reads)).Replies)} {Show(all.Order(StringComparer.Ordinal))}";
        });
    }

    private static async Task Ledgers(Node node, bool keepsOrigins)
    {
        var at = node.Name;
        var audit = node.Audit;
        var stored = LedgerCheckpoint.Load("client/audit.checkpoint");
        var accounts = $"{new Account(1, Payment.Voucher)} {new Account(30, Payment.Card)}";
        await Expect($"{at}: a repeated and a new ledger transaction", $"True True {accounts}", async () =>
        {
            var ann = await audit.Get<Account>("ann");
            return $"{(await audit.Submit(new EndorsedTransaction(Load<byte[]>("endorsed")))).IsApplied} "
                + $"{(await audit.Submit(new Deposit("ann", 5, Payment.Card))).IsApplied} {await audit.Get<Account>("early")} {ann}";
        });
        string[] entries =
        [
            """{"Account":"early","Amount":1,"Payment":2}""", """{"Account":"ann","Sum":10,"Payment":"Cash"}""",
            """{"Account":"ann","Sum":20,"Payment":"Plastic"}""", """{"Account":"ann","Sum":5,"Payment":"Plastic"}""",
        ];
        await Expect($"{at}: audit from a stored checkpoint", new object[] { entries, keepsOrigins, keepsOrigins }, async () =>
        {
            List<string> seen = [];
            var report = await new LedgerVerifier(LedgerPolicy.Load("client/audit.policy"), stored).Audit(audit, (_, entry) =>
            {
                if (TransactionEntry.Is(entry.Span) && TransactionEntry.Parse(entry.Span) is { IsApplied: true } transaction)
                    seen.Add(transaction.Arguments);
            });
            return new object[] { seen, report.Checkpoint.Origin == stored.Origin, (await audit.Status()).Origin == stored.Origin };
        });
        await Expect($"{at}: cosigned proofs, and an ended origin", $"[deed 0, deed 1, deed 2] False {keepsOrigins} witness", async () =>
        {
            var policy = LedgerPolicy.Load("client/notary-2.policy");
            var proofs = UpTo(3).Select(i => LedgerProof.Load($"client/notary-{i - 1}.proof")).ToList();
            var latest = await node.Notary.Append(Bytes("deed 3"));
            new LedgerVerifier(policy).Verify(Bytes("deed 3"), latest);
            new LedgerVerifier(policy).Verify(Bytes("deed 2"), proofs[2]);
            new LedgerVerifier(LedgerPolicy.Load("client/notary-1.policy")).Verify(Bytes("deed 0"), proofs[0]);
            var deeds = await Task.WhenAll(proofs.Select(async proof =>
                Text((await new LedgerVerifier(policy, proofs[2].Checkpoint).Prove(proof.Index, node.Notary)).Entry)));
            return $"{Show(deeds)} {latest.Checkpoint.Origin == proofs[0].Checkpoint.Origin} "
                + $"{latest.Checkpoint.Origin == proofs[2].Checkpoint.Origin} "
                + $"{(await node.Notary.Status()).Policy?.Witnesses.Single().Name}";
        });
    }

    private static async Task Singles()
    {
        var held = Host.Held();
        var abroad = Host.Abroad(hasForeignNames: false);
        await Expect("held: state, a retry and a command of level 8", $"{Stock.Of(UpTo(2))} {Slip(1)} {Slip(3)}", async () =>
            $"{await held.State("till")} {(await held.AddWithKey("till", 1)).ValueOrThrow()} "
            + $"{(await held.AddWithKey("till", 3)).ValueOrThrow()}");
        await Expect("held: the level has risen", true, async () => (await held.Smr.Status("till")).FeatureLevel >= 9);

        // The replica reads no row at its start. Only the description in its snapshot tells it that the rows' type is gone.
        await Expect("recorded types: a node that lacks one stops", "MachineFailed True", async () =>
        {
            await Until("the replica stops", async () => (await abroad.Smr.Status("depot")).Fault is not null);
            return await abroad.Smr.Status("depot") is var status ? $"{status.FaultKind} {status.Fault!.Contains("Abroad.Colis")}" : "";
        });
        await Task.WhenAll(held.System.Terminate(), abroad.System.Terminate());
        abroad = Host.Abroad(hasForeignNames: true).WithFolderOf<Till>("till", "held");
        await Expect("recorded types: with the type it continues", Stock.Of(UpTo(3)), () => abroad.State("depot"));
        await Expect("a second group of the node opens a second folder", Stock.Of(UpTo(3)), () => abroad.State("till"));
        await abroad.System.Terminate();
    }

    private static async Task Fork()
    {
        Host[] hosts = [Host.Forked("survivor"), Host.Forked("replaced", "bootstrap = join")];
        var survivor = hosts[0];
        var till = hosts[0].Smr.Client("till");
        await Expect("fork: states", Enumerable.Repeat(Stock.Of(UpTo(4)), 9), async () =>
            (await Carts()).Append(await survivor.State("till")));
        await Expect("fork: origin and members", "Recovery [replaced, survivor]", async () =>
            await survivor.Smr.Status("till") is var status
                ? $"{status.Origin} {Show(status.Members.Select(member => member.Name).Order(StringComparer.Ordinal))}"
                : "");
        await Expect("fork: a kept and a lost index, and a lost key", "Done NotHandled NotFound", async () =>
            $"{(await till.Query<Stock>(new GetState(), ReadBound.AtLeast(Load<long>("kept-index")))).Outcome} "
            + $"{(await till.Query<Stock>(new GetState(), ReadBound.AtLeast(Load<long>("lost-index")))).Rejection} "
            + $"{(await till.LookUpKey("key 99")).ValueOrThrow().State}");
        await Expect("fork: a shard that is numbered from its time", $"[1, {Load<int>("shard")}] True", async () =>
            $"{Show((await survivor.Smr.Region("carts").Plan()).ValueOrThrow().Slices.Distinct().Order())} "
            + $"{Load<int>("shard") > 60_000_000}");

        var leftOut = Host.Forked("left-out");
        await Expect("fork: the member that was left out stops", ReplicaFault.Superseded, async () =>
        {
            await Until("the old member stops", async () => (await leftOut.Smr.Status("till")).Fault is not null);
            return (await leftOut.Smr.Status("till")).FaultKind;
        });
        await Expect("fork: new commands, and both members' copies", Enumerable.Repeat(Stock.Of(UpTo(5)), 10), async () =>
        {
            await Task.WhenAll(UpTo(8).Select(id => survivor.AddWithKey("carts", $"cart-{id}", 5)));
            var bound = ReadBound.AtLeast((await survivor.AddWithKey("till", 5)).Index);
            return (await Carts()).Concat(await Task.WhenAll(hosts.Select(async host =>
            {
                await Until("the member has applied it", async () => (await host.Smr.Status("till")).AppliedIndex >= bound.Index);
                return await host.State("till", ReadConsistency.Local);
            })));
        });
        await Task.WhenAll(hosts.Append(leftOut).Select(host => host.System.Terminate()));

        Task<Stock[]> Carts() => Task.WhenAll(UpTo(8).Select(id => survivor.Ask<Stock>("carts", $"cart-{id}", new GetState())));
    }

    /// <summary>West loses its replica first, so it replays the stored blocks and compares its results with the recorded ones.</summary>
    private static async Task Validators()
    {
        Directory.Delete("validators/west/replica", recursive: true);
        Validator[] validators = [];
        await Expect("validators: start", 4, async () => (validators = await Consortium.Start()).Length);
        using var ann = Consortium.Connect();
        await Expect("validators: new command", Slip(7), async () => (await ann.Execute<Slip>(new Add(Parcel.Of(7)))).ValueOrThrow());
        foreach (var validator in validators)
        {
            object[] expected = [UpTo(7).Select(Parcel.Of), Stock.Of(UpTo(7)), true];
            await Expect($"validators: {validator.Status.Name}'s own copy", expected, async () => new object[]
            {
                await Events(validator.Replica, 7),
                (await validator.Replica.Query<Stock>(new GetState(), ReadConsistency.Local)).ValueOrThrow(),
                (await validator.Replica.Status()).FeatureLevel >= 8 && validator.Status.Problem is null,
            });
        }
    }

    private static Slip Slip(int number) => Released.Slip.Of(number, Parcel.Of(number));

    private static Task Healthy(Host host, string group) => Until($"{group} is healthy", async () =>
        await host.Smr.Status(group)
            is { IsHealthy: true, Leader: not null, MissingEvents: 0, FeatureLevel: >= 8, SerializationLoss: null } status
        && status.AppliedIndex == status.CommitIndex);

    private static async Task<Slip[]> AddEverywhere(Node node, int number) =>
    [
        (await node.AddWithKey("till", number)).ValueOrThrow(), (await node.AddWithKey("depot", number)).ValueOrThrow(),
        await node.AddWithKey("carts", "ann", number), await node.AddWithKey("orders", "ann", number),
    ];

    private static Task<Stock[]> States(Node node, ReadConsistency consistency) => Task.WhenAll(
        Node.Regions.Select(region => node.Ask<Stock>(region, "ann", new SmrQuery(new GetState(), consistency)))
            .Append(node.State("till", consistency)).Append(node.State("depot", consistency)));

    private static async Task<IEnumerable<string>> OpenTransactions(Node node) => (await node.Topics.Status()).OpenTransactions
        .Select(open => $"{open.TransactionalId} {open.Timeout.Days}").Order(StringComparer.Ordinal);

    private static async Task<IEnumerable<string>> Offsets(Node node) => (await node.Topics.Status()).ConsumerGroups
        .SelectMany(group => group.Offsets.Select(offset => $"{group.Name} {offset.Offset}")).Order(StringComparer.Ordinal);

    private static async Task<IEnumerable<Parcel>> Events(SmrClient till, int count)
    {
        List<PublishedEvent> events = [];
        while (events.Count < count)
            events.AddRange(await till.ReadEvents(after: events.LastOrDefault()?.Sequence ?? 0));
        return events.Select(published => ((Added)published.Event).Parcel);
    }

    private static string Show(object? value) =>
        value is IEnumerable items and not string ? $"[{string.Join(", ", items.Cast<object?>().Select(Show))}]" : $"{value}";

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

        _differences++;
        var from = Math.Max(0, seen.AsSpan().CommonPrefixLength(wanted) - 60);
        Console.WriteLine($"DIFFERS  {what}: {Excerpt(seen)} instead of {Excerpt(wanted)}");

        string Excerpt(string text) => text[from..Math.Min(text.Length, from + 300)];
    }
}
