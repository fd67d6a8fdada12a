using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Smr;
using Akka.Smr.Byzantine;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Byzantine;
using Akka.Smr.Retries;
using Akka.Smr.Topics;
using Akka.Streams.Dsl;
using static Released.Support;

namespace Released;

/// <summary>
/// Writes in two rounds. Between them n1 and n2 take a snapshot of every group, so the second round is their log's tail, with its receipts
/// and state hashes. The backup and the time to restore follow, and then parcel 13, which only the members have.
/// </summary>
internal static class Write
{
    public static async Task Everything()
    {
        await Validators();

        File.WriteAllText("client/audit.policy", Node.Policy(quorum: 3).ToString());
        var members = Node.Members();
        var (n1, topics) = (members[0], members[0].Topics);

        // A new region starts in memory. A shard has a table file once it has switched to disk and taken a snapshot.
        await Until("the orders are on disk", async () =>
        {
            await n1.Smr.Client("orders.1").TakeSnapshot();
            return Directory.GetFiles("n1/tables", "*orders*.db").Length >= 1;
        });
        await Until("the commit quorum is two", async () => (await n1.Smr.Client("till").ChangeCommitQuorum(2)).IsDone);
        await Until("the archive has begun", () => Task.FromResult(Directory.GetFiles(Node.Archive).Length > 0));

        var years = TimeSpan.FromDays(3650);
        foreach (var topic in new[] { "mail", "clicks", "sales", "invoices", "carted" })
            await topics.Create(topic, topic == "carted" ? 3 : 1, new TopicOptions { Retention = years });
        await topics.Create(
            "prices", 1, new TopicOptions { Compact = true, CompactionLag = TimeSpan.FromSeconds(1), TombstoneRetention = years });
        Save("producer", await Producer.Register(await n1.KafkaPort()));
        var diary = n1.System.ActorOf(Props.Create<Diary>());
        n1.StartCopying();

        await Round(1);
        foreach (var group in Node.Actors)
            Require((await n1.AddWithKey(group, -1)).Outcome == SmrOutcome.Failed);
        await diary.Ask<bool>(new SnapshotAndDelete(2), Patience);
        await topics.DeleteRecords("mail", 0, before: 1);
        Save("offset", ((Sequence)(await n1.All(n1.Journal.CurrentEventsByTag("odd", Offset.NoOffset())))[^1].Offset).Value);
        Save("position", (await n1.All(topics.ReadCurrent("prices")))
            .Aggregate(TopicPosition.Start, (position, record) => position.After(record)));

        foreach (var group in Node.Groups)
        {
            var applied = (await n1.Smr.Status(group)).AppliedIndex;
            foreach (var member in members[..2])
            {
                await Until($"{group} has a snapshot", async () =>
                {
                    await member.Smr.Client(group).TakeSnapshot();
                    return (await member.Smr.Status(group)).SnapshotIndex >= applied;
                });
            }
        }

        await Round(2);
        await Until("the backup is taken", async () => await n1.Smr.Backup("cluster.backup") is not null);

        // The restore time needs archive segments on both sides, and a margin for its rounding to seconds. No test runs this verb.
        await Task.Delay(TimeSpan.FromSeconds(12));
        Save("time", $"{DateTime.UtcNow:s}Z");
        await Task.Delay(TimeSpan.FromSeconds(2));
        await Parcels(13);
        await n1.UntilCopied(13);
        await Task.Delay(TimeSpan.FromSeconds(12));

        async Task Parcels(int number)
        {
            foreach (var group in Node.Actors)
                (await n1.AddWithKey(group, number)).ValueOrThrow();
            foreach (var region in Node.Regions)
                await n1.AddWithKey(region, "ann", number);
        }

        async Task Round(int round)
        {
            foreach (var number in Enumerable.Range(6 * round - 5, 6))
            {
                await Parcels(number);
                await diary.Ask<long>(Noted.Of(number), Patience);
                await topics.Send("prices", number == 1 ? "once" : $"article {number % 3}", number == 12 ? null : Bytes($"{number}"));
                await topics.Send(new TopicRecord("mail", $"to {number}", Bytes($"{number}"))
                {
                    Headers = [new TopicHeader("trace", Bytes($"t{number}"))],
                    Timestamp = DateTimeOffset.FromUnixTimeSeconds(number),
                });
            }

            foreach (var region in Node.Regions)
                await Task.WhenAll(UpTo(10).Select(id => n1.Ask<Slip>(region, $"basket-{id}", new Add(Parcel.Of(round)))));
            foreach (var number in Enumerable.Range(3 * round - 2, 3))
                Require((await n1.Buy(number)).StartsWith("Slip", StringComparison.Ordinal));
            foreach (var sequence in Enumerable.Range(2 * round - 2, 2))
                Require(await n1.Click(sequence) == $"offset {sequence}");

            await n1.All(topics.Consume("mail", $"mailer-{round}")
                .SelectAsync(1, async message => message.Record.Offset < 4 * round && await message.Commit())
                .TakeWhile(isCommitted => isCommitted));
            await Until("the prices are compacted", async () => (await n1.Values("prices")).Length == 4);
            await n1.UntilCopied(6 * round);
            await Entries(n1.Ledger, round);
            Console.WriteLine($"round {round}");
        }
    }

    /// <summary>Each round fills more than a tile, and has a transaction that is applied and one that conflicts.</summary>
    private static async Task Entries(LedgerClient ledger, int round)
    {
        File.WriteAllText($"client/{ledger.Name}-{round}.proof", (await ledger.Append(Bytes($"deed {round}"))).ToString());
        await Task.WhenAll(UpTo(260).Select(i => ledger.AppendWithoutProof(Bytes($"line {260 * (round - 1) + i}"))));
        var (first, second) = (await ledger.Endorse(new Deposit("ann", 10 * round)), await ledger.Endorse(new Deposit("ann", 1)));
        Require((await ledger.Submit(first)).IsApplied && !(await ledger.Submit(second)).IsApplied);
        Save($"{ledger.Name}-endorsed", first.Bytes.ToArray());
        File.WriteAllText($"client/{ledger.Name}.checkpoint", (await ledger.Checkpoint()).ToString());
    }

    /// <summary>An amendment adds the client bob. The validators start with the first genesis, and find it in the blocks.</summary>
    private static async Task Validators()
    {
        Consortium.Found();
        var tills = await Consortium.Start();
        using ByzantineClient ann = Consortium.Connect("till", "ann"), clerk = Consortium.Connect("register", "ann");
        foreach (var number in UpTo(3))
            (await ann.Execute<Slip>(new Add(Parcel.Of(number)))).ValueOrThrow();
        foreach (var till in tills[..2])
            await till.Replica.TakeSnapshot();

        var genesis = Genesis.Load("client/till.genesis");
        genesis = genesis.Amend(genesis.Roster with { Clients = [.. genesis.Roster.Clients, Keys.Of("bob").PublicKey] });
        genesis = Consortium.Parties[..3].Aggregate(genesis, (draft, party) => draft.SignedBy(Keys.Of(party)));
        using var north = Consortium.Connect("till", "north");
        (await north.Amend(genesis)).ValueOrThrow();
        File.WriteAllText("client/amended.genesis", genesis.ToJson());
        using var bob = Consortium.Connect("amended", "bob");
        foreach (var number in Enumerable.Range(4, 3))
            (await bob.Execute<Slip>(new Add(Parcel.Of(number)))).ValueOrThrow();

        await Entries(clerk.AsLedger(), 1);
        await Entries(clerk.AsLedger(), 2);
        Console.WriteLine("validators");
    }
}
