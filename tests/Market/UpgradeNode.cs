using Akka.Actor;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.History;

namespace Released;

/// <summary>
/// One node of a rolling upgrade on the stored folders: a member for the numbers 1 to 3, and the site east or west for 4 and 5. It reads
/// one command per line and prints <c>reply TEXT</c> for each.
/// </summary>
internal sealed class UpgradeNode(int number)
{
    private static readonly string[] GroupsWithoutBalancing = ["depot", "journal", "history"];

    private readonly Node _node = number <= 3 ? Node.Member(number, "check") : Node.Site(number == 4 ? "east" : "west");

    private SmrClient Till => _node.Smr.Client("till");

    public async Task<int> Serve()
    {
        while (Console.ReadLine() is { } line and not "stop")
            Console.WriteLine($"reply {await Execute(line.Split(' '))}");
        await CoordinatedShutdown.Get(_node.System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        return 0;
    }

    private async Task<string> Execute(string[] words)
    {
        switch (words)
        {
            case ["write", var round]:
                return await Round(int.Parse(round));
            case ["lead"]:
                foreach (var group in GroupsWithoutBalancing.Select(_node.Smr.Client))
                    await Node.Until($"{group.Group} is led here", async () => (await group.TransferLeadership(_node.Name)).IsDone);
                break;
            case ["split", var shard]:
                await Split(int.Parse(shard));
                break;
            case ["backup"]:
                await Node.Until("the backup is taken", async () => await _node.Smr.Region("accounts").Backup("mixed.backup") is not null);
                break;
            case ["healthy"]:
                await _node.AwaitHealthyReplicas();
                break;
            case ["sell", var count]:
                var sell = new Sell(Parcel.Of(int.Parse(count)));
                await Node.Until("it is sold", async () => (await Till.Execute<int>(sell, "clerk", sell.Parcel.Number)).IsDone);
                break;
            case ["sold", var count]:
                await Node.Until($"{count} are sold", async () =>
                    (await Till.Query<Sales>(new GetState(), ReadConsistency.Local)).Value?.Parcels.Count == int.Parse(count));
                break;
            case ["switch-over"]:
                await Node.Until("this site has taken over", async () =>
                {
                    await _node.Smr.Site.SwitchOver();
                    return true;
                });
                break;
            default:
                throw new ArgumentException($"Unknown command: {string.Join(' ', words)}");
        }

        return "done";
    }

    /// <summary>Runs a transaction, stores a row, and persists an event with a snapshot and a deletion. Returns their results.</summary>
    private async Task<string> Round(int round)
    {
        // While a shard has members of both versions, a late or lost reply can reject a transaction. The error asks for a retry.
        var bought = "";
        await Node.Until("the transaction is accepted", async () =>
            !(bought = await _node.Buy(3 + round, price: 1, parcel: round))
                .Contains("send the transaction again", StringComparison.Ordinal));
        var stored = await _node.Smr.Client("depot").Execute<int>(new Store(Parcel.Of(60 + round)), "porter", 60 + round);
        var diary = _node.Diary("replicated", isReplicated: true);
        var noted = await diary.Ask<long>(Noted.Of(12 + round), Node.Patience);
        await diary.Ask<bool>(new SnapshotAndDelete(noted - 1), Node.Patience);
        await diary.GracefulStop(Node.Patience);
        await _node.Smr.History("accounts").WaitUntilCurrent().WaitAsync(Node.Patience);
        return $"{bought}; {stored.Value}; {noted}";
    }

    private async Task Split(int shard)
    {
        var orders = _node.Smr.Region("orders");
        var before = (await _node.Groups()).Length;
        await Node.Until("the split starts", async () => (await orders.Split(shard)).IsDone);
        await Node.Until("the split is complete", async () =>
            (await _node.Groups()).Length > before && (await orders.Plan()).Value is { Handovers.Count: 0 });
    }
}
