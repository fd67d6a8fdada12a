using Akka.Actor;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.History;
using Akka.Smr.Coordination;
using Akka.Smr.Persistence;

namespace Released;

/// <summary>Writes in two rounds. Between them n1 and n2 take a snapshot of every group, so the second round is their log's tail.</summary>
internal static class Write
{
    public const int Orders = 40;

    public static async Task Everything()
    {
        Node[] members = [.. Enumerable.Range(1, 3).Select(number => Node.Member(number, "write"))];
        var n1 = members[0];
        var (till, depot) = (n1.Smr.Client("till"), n1.Smr.Client("depot"));
        var (plain, replicated, emptied) = (n1.Diary("plain", false), n1.Diary("replicated", true), n1.Diary("emptied", true));
        var keys = Coordination.Get(n1.System).Keys;
        var history = n1.Smr.History("accounts");
        using var timeout = new CancellationTokenSource(4 * Node.Patience);

        // A new region starts in memory. A shard has a table file once it has switched to disk and taken a snapshot.
        await Node.Until("the orders are on disk", async () =>
        {
            await n1.Smr.Client("orders.1").TakeSnapshot();
            await n1.Smr.Client("orders.2").TakeSnapshot();
            return Directory.GetFiles("n1/tables", "*orders*.db").Length >= 2;
        });

        await Round(1);
        Done(await till.Subscribe("mailer"));
        Done(await till.CommitEvents("mailer", 2));
        await n1.Ask<int>("accounts", "erased", new Book(5, Payment.Cash));
        await history.WaitUntilCurrent(timeout.Token);
        await history.Erase("erased", timeout.Token);
        await n1.Ask<bool>("accounts", "bob", new RequestStatement());
        await n1.Ask<bool>("orders", "order-0", new Cancel());
        Require((await n1.Buy(2, price: 1000, parcel: 99)).StartsWith("Failed", StringComparison.Ordinal));
        await plain.Ask<bool>(new SnapshotAndDelete(4), Node.Patience);
        await replicated.Ask<bool>(new SnapshotAndDelete(4), Node.Patience);
        await emptied.Ask<long>(Noted.Of(100), Node.Patience);
        await emptied.Ask<bool>(new SnapshotAndDelete(1), Node.Patience);

        Done(await n1.Smr.Region("orders").Split(1));
        await Node.Until("the split is complete", async () =>
            (await n1.Smr.Region("orders").Plan()).Value is { Handovers.Count: 0 } plan && plan.Slices.Distinct().Count() == 3);

        foreach (var group in await n1.Groups())
        {
            var applied = (await n1.Smr.Status(group)).AppliedIndex;
            foreach (var member in members[..2])
            {
                await Node.Until($"{group} has a snapshot", async () =>
                {
                    await member.Smr.Client(group).TakeSnapshot();
                    return (await member.Smr.Status(group)).SnapshotIndex >= applied;
                });
            }
        }

        await Round(2);
        await n1.Ask<bool>("orders", "order-1", new Cancel());
        await keys.Delete("gone");
        await history.WaitUntilCurrent(timeout.Token);

        await till.Backup("till.backup");
        await depot.Backup("depot.backup");
        await ReplicatedJournal.Get(n1.System).Client().Backup("journal.backup");
        await n1.Smr.Region("accounts").Backup("regions.backup");

        await Sites();

        // The crash finds this transaction open, with a lock on ann.
        _ = n1.Smr.Transaction()
            .Execute("accounts", "ann", new Book(-7, Payment.Cash))
            .Execute("orders", "order-2", new AskSupplier())
            .WithLockTimeout(TimeSpan.FromSeconds(8))
            .Commit();
        await Node.Until("ann is locked", async () => (await n1.Smr.Region("accounts").GetTransactions()).Value?.Locks == 1);
        await Task.Delay(TimeSpan.FromSeconds(3));
        Require((await n1.Smr.Region("accounts").GetTransactions()).Value?.Locks == 1);

        async Task Round(int round)
        {
            foreach (var number in Enumerable.Range(6 * round - 5, 6))
            {
                Done(await till.Execute<int>(new Sell(Parcel.Of(number)), "clerk", number));
                await plain.Ask<long>(Noted.Of(number), Node.Patience);
                await replicated.Ask<long>(Noted.Of(number), Node.Patience);
            }

            foreach (var number in Enumerable.Range(30 * round - 29, 30))
                Done(await depot.Execute<int>(new Store(Parcel.Of(number)), "porter", number));
            Done(await depot.Execute<bool>(round == 1 ? new Discard(5, 10) : new Discard(28, 33)));

            await Task.WhenAll(Enumerable.Range(0, Orders).Select(order =>
                members[order % 3].Ask<int>("orders", $"order-{order}",
                    new SmrCommand(new Pack(Parcel.Of(order + round)), "packer", round))));
            await n1.Ask<int>("accounts", "ann", new SmrCommand(new Book(100 * round, Payment.Voucher), "teller", round));
            Require((await n1.Buy(2 * round - 1, price: 10 * round, parcel: round)).StartsWith("Done", StringComparison.Ordinal));

            await keys.Put("colour", round == 1 ? "red" : "green");
            await keys.Put("gone", "soon");
        }
    }

    /// <summary>Leaves west as the primary and east as its standby, which is the reverse of their configuration.</summary>
    private static async Task Sites()
    {
        var (east, west) = (Node.Site("east"), Node.Site("west"));
        await Sell(east, 1);
        await Node.Until("west has taken over", async () =>
        {
            await west.Smr.Site.SwitchOver();
            return true;
        });
        await Sell(west, 2);
        await Node.Until("east has followed", async () =>
            (await east.Smr.Client("till").Query<Sales>(new GetState(), ReadConsistency.Local)).Value?.Parcels.Count == 2);

        static Task Sell(Node node, int number) => Node.Until($"{node.Name} sells", async () =>
            (await node.Smr.Client("till").Execute<int>(new Sell(Parcel.Of(number)), "clerk", number)).IsDone);
    }

    private static void Done<T>(SmrResult<T> result)
    {
        if (!result.IsDone)
            throw new InvalidOperationException($"{result.Outcome}: {result.Detail}");
    }

    private static void Require(bool condition)
    {
        if (!condition)
            throw new InvalidOperationException("A transaction had another outcome than planned.");
    }
}
