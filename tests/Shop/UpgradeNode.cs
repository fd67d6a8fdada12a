using Akka.Actor;
using Akka.Smr;
using Akka.Smr.Coordination.Keys;

namespace Released;

/// <summary>
/// One node of a rolling upgrade. It reads one command per line and prints <c>reply TEXT</c> for each. A wrong result ends the process
/// with an exception.
/// </summary>
internal sealed class UpgradeNode(string folder, int[] ports, int number)
{
    private const int Carts = 40;

    // A snapshot truncates the whole log, so a member that missed a write needs that snapshot.
    private readonly ShopNode _node = new(folder, ports, number, "akka.smr.group.raft.trailing-entries = 0");

    private KeyStore Keys => _node.Coordination.Keys;

    public async Task<int> Serve()
    {
        while (Console.ReadLine() is { } line and not "stop")
            Console.WriteLine($"reply {await Execute(line.Split(' '))}");
        await CoordinatedShutdown.Get(_node.System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        return 0;
    }

    private static int Triangle(int round) => round * (round + 1) / 2;

    private static void Expect<T>(string what, T expected, T actual)
    {
        if (!Equals(expected, actual))
            throw new InvalidOperationException($"{what}: expected {expected}, but was {actual}.");
    }

    private async Task<string> Execute(string[] words)
    {
        switch (words)
        {
            case ["digests"]:
                return await EachGroup(async group => $"{await group.Digest()}");
            case ["snapshot-indexes"]:
                return await EachGroup(async group => $"{(await group.Status()).SnapshotIndex}");
            case ["snapshot"]:
                return await EachGroup(Snapshot);
            case ["lead"]:
                await Lead(Smr.Get(_node.System).Client("carts.0"));
                return await EachGroup(Lead);
            case ["write", var round]:
                await WriteGroupAndRegion(int.Parse(round));
                await WriteKeys(int.Parse(round));
                break;
            case ["verify", var rounds]:
                await Verify(int.Parse(rounds));
                break;
            case ["split"]:
                Expect("split", true, (await _node.Region.Split(1)).IsDone);
                await _node.HasShards(5);
                break;
            case ["merge"]:
                Expect("merge", true, (await _node.Region.Merge(2, into: 3)).IsDone);
                await _node.HasShards(4);
                break;
            default:
                throw new ArgumentException($"Unknown command: {string.Join(' ', words)}");
        }

        return "done";
    }

    private async Task WriteGroupAndRegion(int round)
    {
        Expect("till", Triangle(round), (await _node.Till.Execute<decimal>(new Sell(round), "clerk", round)).Value);
        await Task.WhenAll(Enumerable.Range(0, Carts).Select(async cart =>
            Expect($"cart {cart}", (round * cart) + Triangle(round), await _node.Add(cart, round))));
    }

    private async Task WriteKeys(int round)
    {
        await using (var held = await _node.Coordination.Lock("rounds").Acquire())
        {
            var previous = round == 1 ? KeyCondition.Missing("round") : KeyCondition.HasValue("round", $"{round - 1}");
            var result = await Keys.Transact(
                [held.StillHeld, previous], [KeyOperation.Put("round", $"{round}"), KeyOperation.Get("round")]);
            Expect("transaction", (true, $"{round}"), (result.Succeeded, result.Read.Single().Entries.Single().Text));
        }

        await Keys.PutNext("queue/", new byte[] { (byte)round });
        await Keys.Put("deleted", "soon");
        await Keys.Delete("deleted");
        await using var session = await _node.Coordination.OpenSession();
        await Keys.Put("ephemeral", "soon", session);
    }

    private async Task Verify(int rounds)
    {
        var all = string.Join(' ', Enumerable.Range(1, rounds));
        Expect("repeated sale", Triangle(rounds), (await _node.Till.Execute<decimal>(new Sell(rounds), "clerk", rounds)).Value);
        Expect("till", Triangle(rounds), (await _node.Till.Query<decimal>(new GetSum())).Value);
        Expect("pending timer", true, (await _node.Till.Execute<bool>(new IsClosingPlanned())).Value);
        await ShopNode.Until($"the till's events are {all}", async () => await _node.Sales() == all);

        await Task.WhenAll(Enumerable.Range(0, Carts).Select(async cart =>
        {
            Expect($"repeated command of cart {cart}", (rounds * cart) + Triangle(rounds), await _node.Add(cart, rounds));
            Expect($"cart {cart}", (rounds * cart) + Triangle(rounds), await _node.Total(cart));
        }));
        Expect("carts with all events", Carts, await _node.CartsWithAllEvents(Carts, rounds));

        using var timeout = new CancellationTokenSource(ShopNode.Timeout);
        var history = Keys.Watch("round", new WatchOptions { FromRevision = 1 }, timeout.Token);
        Expect("history", all, string.Join(' ', await history.Take(rounds).Select(change => change.Entry.Text).ToListAsync()));
        Expect("queue", all, string.Join(' ', (await Keys.List(KeyRange.Prefix("queue/"))).Entries.Select(entry => entry.Value.Span[0])));
        Expect("deleted key", null, await Keys.Get("deleted"));
        await ShopNode.Until("the key of the closed session is deleted", async () => await Keys.Get("ephemeral") is null);
    }

    private async Task<string> Lead(SmrClient group)
    {
        await ShopNode.Until($"{_node.Name} leads {group.Group}", async () => (await group.TransferLeadership(_node.Name)).IsDone);
        return _node.Name;
    }

    private async Task<string> Snapshot(SmrClient group)
    {
        var applied = (await group.Status()).AppliedIndex;
        await ShopNode.Until($"{group.Group} has truncated its log", async () =>
        {
            await group.TakeSnapshot();
            return (await group.Status()).FirstLogIndex > applied;
        });
        return $"{applied}";
    }

    /// <summary>Applies a function to the till, the coordination group and the active shards. Returns <c>GROUP=RESULT;...</c>.</summary>
    private async Task<string> EachGroup(Func<SmrClient, Task<string>> function)
    {
        var shards = (await _node.Region.Plan()).Value!.Slices.Distinct().Order().Select(shard => $"carts.{shard}");
        return string.Join(';', await Task.WhenAll(shards.Append("till").Append("coordination").Select(async name =>
        {
            SmrClient? group = null;
            await ShopNode.Until($"the replica of {name} is healthy", async () => (group = await HealthyReplica(name)) is not null);
            return $"{name}={await function(group!)}";
        })));
    }

    private async Task<SmrClient?> HealthyReplica(string name)
    {
        try
        {
            var group = Smr.Get(_node.System).Client(name);
            return await group.Status() is { IsHealthy: true } status && status.Node == _node.Name ? group : null;
        }
        catch (InvalidOperationException)
        {
            // The region starts its groups asynchronously.
            return null;
        }
    }
}
