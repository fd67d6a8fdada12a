using Akka.Actor;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Retries;
using Akka.Smr.TestKit;
using Akka.Smr.Topics;
using static Released.Support;

namespace Released;

/// <summary>
/// The main cluster's first release writes round 0 at level 7. The second writes rounds 1 and 2 at level 8. Between those, n1 and n2 take a
/// snapshot of every group, so round 2 is their log's tail, while n3 replays the rise of the level and both rounds. The backup and the time
/// to restore follow, and then parcel 13, which only the members have.
/// </summary>
internal static class Write
{
    public static async Task Everything()
    {
        Directory.CreateDirectory("client");
        Directory.CreateDirectory("backups");
        CompareTypes();
        await Singles();
        await Fork();
        await Validators();
        await FirstRelease();
        await SecondRelease();
    }

    /// <summary>Creates the files of the stored types, or compares the code with them.</summary>
    public static void CompareTypes()
    {
        StoredTypesCheck.Of<Till>(Path.GetFullPath("client/Till.types"), results: [typeof(Slip), typeof(Added)]);
        StoredTypesCheck.Of<Depot>(Path.GetFullPath("client/Depot.types"), results: [typeof(Slip)]);
        StoredTypesCheck.Of(Props.Create<Basket>(), Path.GetFullPath("client/Basket.types"), [typeof(Slip)]);
    }

    private static async Task Singles()
    {
        var held = Host.Held();
        var abroad = Host.Abroad(hasForeignNames: true);
        (await held.AddWithKey("till", 1)).ValueOrThrow();
        await held.Snapshot("till", (await held.Smr.Status("till")).AppliedIndex);
        (await held.AddWithKey("till", 2)).ValueOrThrow();

        await abroad.UntilLevel(8, "depot");
        foreach (var number in UpTo(3))
            (await abroad.AddWithKey("depot", number)).ValueOrThrow();
        await abroad.Snapshot("depot", (await abroad.Smr.Status("depot")).AppliedIndex);
        Console.WriteLine("single members");
    }

    /// <summary>
    /// Two members accept parcel 99 without the survivor, and stop. The survivor then recovers the till and the region with an empty
    /// replacement of one, and splits a shard. The other member is left out, and keeps its old data.
    /// </summary>
    private static async Task Fork()
    {
        var survivor = Host.Forked("survivor");
        var replaced = Host.Forked("replaced");
        var leftOut = Host.Forked("left-out");
        await survivor.UntilLevel(8, "till", "carts.0", "carts.1");
        foreach (var number in UpTo(3))
            await Parcels(survivor, number);
        Save("kept-index", (await survivor.AddWithKey("till", 3)).Index);
        await survivor.System.Terminate();
        Save("lost-index", (await Parcels(leftOut, 99)).Index);
        await Task.WhenAll(replaced.System.Terminate(), leftOut.System.Terminate());
        Directory.Delete("replaced", recursive: true);

        // Each step of a recovery waits for the missing member until the request's timeout.
        survivor = Host.Forked("survivor", "request-timeout = 10 s");
        replaced = Host.Forked("replaced", "request-timeout = 10 s, bootstrap = join");
        var till = survivor.Smr.Client("till");
        var carts = survivor.Smr.Region("carts");
        var options = new RecoveryOptions { MissingMembersAreStopped = true };
        await till.Recover(await till.InspectSurvivors(), options);
        await carts.Recover(await carts.InspectSurvivors(), options);
        await Until("both resume", async () => (await till.ResumeAfterRestore()).IsDone && (await carts.ResumeAfterRestore()).IsDone);
        await Until("the split begins", async () => (await carts.Split(1)).ValueOrThrow() is not null);
        await Until("the split ends", async () =>
            (await carts.Plan()).ValueOrThrow() is { Handovers.Count: 0 } plan && plan.Slices.Distinct().Count() == 2);
        Save("shard", (await carts.Plan()).ValueOrThrow().Slices.Max());
        await Parcels(survivor, 4);
        Console.WriteLine("fork");

        static async Task<SmrResult<Slip>> Parcels(Host host, int number)
        {
            await Task.WhenAll(UpTo(8).Select(id => host.AddWithKey("carts", $"cart-{id}", number)));
            var result = await host.AddWithKey("till", number);
            Require(result.IsDone);
            return result;
        }
    }

    private static async Task Validators()
    {
        Consortium.Found();
        var validators = await Consortium.Start();
        using var ann = Consortium.Connect();
        foreach (var number in UpTo(6))
        {
            (await ann.Execute<Slip>(new Add(Parcel.Of(number)))).ValueOrThrow();
            if (number == 2)
                await Until("the validators have level 8", async () => (await validators[0].Replica.Status()).FeatureLevel == 8);
            if (number == 4)
                await Task.WhenAll(validators[..2].Select(validator => validator.Replica.TakeSnapshot()));
        }

        Console.WriteLine("validators");
    }

    private static async Task FirstRelease()
    {
        var signers = UpTo(3).Select(i => Keys.Of($"n{i}").PublicKey).ToList();
        File.WriteAllText("client/audit.policy", $"{LedgerPolicy.Create("example.com/audit", 2, signers)}");
        File.WriteAllText("client/notary-1.policy", $"{LedgerPolicy.Create("example.com/notary", 2, signers)}");
        File.WriteAllText(
            "client/notary-2.policy", $"{LedgerPolicy.Create("example.com/notary", 2, signers, version: 2)}{Witness.PolicyLines}");

        var members = Node.Members(Release.First);
        var n1 = members[0];
        await n1.UntilLevel(7, [.. Node.Lasting, "kiosk", "carts.1", "carts.2"]);
        await Until("the archive has begun", () => Task.FromResult(Directory.GetFiles("backups/_cluster.archive").Length > 0));
        foreach (var number in UpTo(2))
        {
            (await n1.AddWithKey("till", number)).ValueOrThrow();
            (await n1.AddWithKey("kiosk", number)).ValueOrThrow();
            await n1.AddWithKey("carts", "ann", number);
        }

        await Notes(n1, 1, 5);
        await n1.Store.Keys.Put("shop/open", "yes");
        foreach (var topic in new[] { "input", "output", "stamped" })
            await n1.Topics.Create(topic, 1, new TopicOptions { Retention = TimeSpan.FromDays(3650) });
        foreach (var number in UpTo(6))
            await n1.Topics.Send("input", "order", Bytes($"{number}"));
        Require((await n1.Audit.Submit(new Deposit("early", 1, Payment.Voucher))).IsApplied);
        File.WriteAllText("client/notary-0.proof", $"{await n1.Notary.Append(Bytes("deed 0"))}");
        Require((await n1.Smr.Status("till")).FeatureLevel == 7);
        await Task.WhenAll(members.Select(member => member.System.Terminate()));
        Console.WriteLine("round 0");
    }

    private static async Task SecondRelease()
    {
        var members = Node.Members(Release.Second);
        var (n1, kafka) = (members[0], new Kafka(members[0]));
        foreach (var member in members)
            await member.UntilLevel(8, Node.Groups);

        // A new region starts in memory. A shard has a table file once it has switched to disk and taken a snapshot.
        await Until("the orders are on disk", async () =>
        {
            await n1.Smr.Client("orders.1").TakeSnapshot();
            return Directory.GetFiles("n1/tables", "orders*.db").Length >= 1;
        });
        await Until("the notary has a witness", async () => (await n1.Notary.Status()).Policy?.Witnesses.Count == 1);
        foreach (var number in UpTo(2))
        {
            (await n1.AddWithKey("depot", number)).ValueOrThrow();
            await n1.AddWithKey("orders", "ann", number);
        }

        await n1.Etcd.Call("auth/user/add", new { name = "root", password = Keys.PasswordOf("root") });
        await n1.Etcd.Call("auth/user/grant", new { user = "root", role = "root" });
        await n1.Etcd.Call("auth/enable", new { });
        await kafka.Set("stamped", "message.timestamp.type", "LogAppendTime");
        await kafka.Set("stamped", "segment.jitter.ms", "123");
        var billing = await kafka.Register("billing");

        await Round(1);
        foreach (var group in new[] { "till", "depot" })
            Require((await n1.AddWithKey(group, -1)).Outcome == SmrOutcome.Failed);
        await n1.Diary("diary").Ask<bool>(new DeleteUpTo(20), Patience);
        foreach (var group in Node.Groups)
        {
            var applied = (await n1.Smr.Status(group)).AppliedIndex;
            foreach (var member in members[..2])
                await member.Snapshot(group, applied);
        }

        Require(members.Select(member => Directory.GetFiles($"{member.Name}/tables", "till*.db").Length).SequenceEqual([1, 1, 0]));
        await Round(2);
        await new LedgerVerifier(LedgerPolicy.Load("client/audit.policy")).Audit(new Mirror(n1.Audit, "client/mirror"));
        File.WriteAllBytes("etcd.snapshot", await (await n1.Etcd.As("root")).Snapshot());
        await Until("the backup is taken", async () => await n1.Smr.Backup("cluster.backup") is not null);
        await Task.Delay(TimeSpan.FromSeconds(12));
        Save("time", $"{DateTime.UtcNow:s}Z");
        await Task.Delay(TimeSpan.FromSeconds(2));
        await Parcels(13);

        // Meanwhile the idle regions pause their heartbeats.
        await Task.Delay(TimeSpan.FromSeconds(20));
        foreach (var group in Node.Groups)
        {
            var statuses = await Task.WhenAll(members.Select(member => member.Smr.Status(group)));
            var snapshots = string.Join(", ", statuses.Select(status => status.SnapshotIndex));
            Console.WriteLine($"{group}: snapshots at {snapshots} of {statuses[0].AppliedIndex}");
        }

        async Task Parcels(int number)
        {
            (await n1.AddWithKey("till", number)).ValueOrThrow();
            (await n1.AddWithKey("depot", number)).ValueOrThrow();
            foreach (var region in Node.Regions)
                await n1.AddWithKey(region, "ann", number);
        }

        async Task Round(int round)
        {
            foreach (var number in Enumerable.Range(5 * round - 2, 5))
                await Parcels(number);
            var bought = await n1.Buy(round + 2);
            Require(bought.IsDone);
            Save($"stamp-{round}", bought.Stamp);
            Require((await n1.Smr.CurrentStamp(Node.Regions)).IsDone);
            foreach (var number in new[] { 10 * round, 10 * round + 5 })
                await n1.Ask<string>("shelves", "top", new Put(number));
            await Notes(n1, 40 * round - 34, 40 * round + 5);

            var root = await n1.Etcd.As("root");
            var user = $"clerk-{round}";
            await root.Call("auth/role/add", new { name = user });
            await root.Call(
                "auth/role/grant",
                new { name = user, perm = new { permType = "READWRITE", key = Bytes($"{user}/"), range_end = Bytes($"{user}0") } });
            await root.Call("auth/role/grant", new { name = user, perm = new { permType = "READ", key = Bytes("shop/open") } });
            await root.Call("auth/user/add", new { name = user, password = Keys.PasswordOf(user) });
            await root.Call("auth/user/grant", new { user, role = user });
            await (await n1.Etcd.As(user)).Put($"{user}/large", Etcd.Large(round));

            // A committed and an aborted transaction, and one of another producer that stays open on its own topic.
            await kafka.Send(billing, "output", 2 * round - 2, $"committed {round}");
            await kafka.Send(billing, "stamped", round - 1, $"stamped {round}");
            await kafka.Move(billing, "billing", "input", round);
            await kafka.End(billing, commits: true);
            await kafka.Send(billing, "output", 2 * round - 1, $"aborted {round}");
            await kafka.Move(billing, "billing", "input", 6);
            await kafka.End(billing, commits: false);
            await n1.Topics.Create($"open-{round}", 1, new TopicOptions { Retention = TimeSpan.FromDays(3650) });
            await n1.Topics.Send($"open-{round}", "plain", Bytes("before"));
            var open = await kafka.Register($"open-{round}");
            await kafka.Send(open, open.Name, 0, "open");
            await kafka.Move(open, open.Name, "input", 4);
            Save(open.Name, open);

            var endorsed = await n1.Audit.Endorse(new Deposit("ann", 10 * round, (Payment)(round - 1)));
            Require((await n1.Audit.Submit(endorsed)).IsApplied);
            Save("endorsed", endorsed.Bytes.ToArray());
            File.WriteAllText("client/audit.checkpoint", $"{await n1.Audit.Checkpoint()}");
            File.WriteAllText($"client/notary-{round}.proof", $"{await n1.Notary.Append(Bytes($"deed {round}"))}");
            Console.WriteLine($"round {round}");
        }
    }

    /// <summary>Two actors take turns, so the offsets of neither are consecutive. A row of the sparse index has 32 of them.</summary>
    private static async Task Notes(Node node, int first, int last)
    {
        var diary = node.Diary("diary");
        var other = node.Diary("other");
        for (var number = first; number <= last; number++)
        {
            await diary.Ask<long>(new Noted(number), Patience);
            if (number % 3 == 0)
                await other.Ask<long>(new Noted(number), Patience);
        }
    }
}
