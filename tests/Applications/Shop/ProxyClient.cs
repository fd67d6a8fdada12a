using Akka.Smr;
using Akka.Smr.Coordination.Keys;

namespace Released;

/// <summary>A node without replicas that uses the three members. A wrong result ends the process with an exception.</summary>
internal sealed class ProxyClient(string folder, int[] ports)
{
    private const int Carts = 8;
    private const int Rounds = 2;

    private readonly ShopNode _node = new(folder, ports, ShopNode.ProxyOnly);

    private KeyStore Keys => _node.Coordination.Keys;

    public async Task<int> Run()
    {
        for (var round = 1; round <= Rounds; round++)
        {
            await WriteGroupAndRegion(round);
            await WriteKeys(round);
            await Verify(round);
        }

        await VerifyRejections();
        return 0;
    }

    private static int Triangle(int round) => round * (round + 1) / 2;

    private static void Expect<T>(string what, T expected, T actual)
    {
        if (!Equals(expected, actual))
            throw new InvalidOperationException($"{what}: expected {expected}, but was {actual}.");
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

    private async Task VerifyRejections()
    {
        var till = _node.Till;
        Expect("members in the status", 3, (await till.Status()).Members.Count);
        Expect("exception in a handler", SmrOutcome.Failed, (await till.Execute<decimal>(new Sell(decimal.MaxValue))).Outcome);
        ExpectRejection(SmrRejection.NotYetHandled, nameof(AddItem), await till.Execute<int>(new AddItem(1)));
        ExpectRejection(SmrRejection.InvalidChange, "nobody", await till.RemoveMember("nobody"));
        ExpectRejection(SmrRejection.StateTooOld, "1000000", await till.Query<decimal>(new GetSum(), ReadBound.AtLeast(1_000_000)));

        static void ExpectRejection<T>(SmrRejection reason, string words, SmrResult<T> result) => Expect(
            $"{result}",
            (SmrOutcome.Rejected, reason, true),
            (result.Outcome, result.Rejection, $"{result.Detail}".Contains(words, StringComparison.Ordinal)));
    }
}
