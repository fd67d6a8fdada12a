using Akka.Actor;
using Akka.Configuration;
using Akka.Smr;
using Akka.Smr.Coordination.Keys;

namespace Released;

/// <summary>Three nodes in one process, which check what version 1.0.0 has stored.</summary>
internal sealed class StoredData
{
    private const int Carts = 200;

    private readonly string _folder;
    private readonly ShopNode[] _nodes;
    private readonly IActorRef _diary;
    private int _differences;

    public StoredData(string folder, int[] ports)
    {
        _folder = folder;
        _nodes = [.. Enumerable.Range(1, 3).Select(number => new ShopNode(folder, ports, number))];
        _diary = _nodes[0].System.ActorOf(Props.Create<Diary>());
    }

    private SmrClient Till => _nodes[0].Till;

    private KeyStore Keys => _nodes[1].Coordination.Keys;

    private string BackupFile => Path.Combine(_folder, "till.backup").Replace('\\', '/');

    /// <summary>Compares the contents of the folders with what was written. Returns the number of differences.</summary>
    public async Task<int> Check()
    {
        Expect("state", 42m, (await Till.Query<decimal>(new GetSum())).Value);
        Expect("pending timer", true, (await Till.Execute<bool>(new IsClosingPlanned())).Value);
        Expect("events", "10 20 12", await _nodes[0].Sales());
        Expect("subscription", 2L, (await Till.Subscribe("mailer")).Value);
        Expect("repeated command", 30m, (await Till.Execute<decimal>(new Sell(20), "clerk", 2)).Value);

        var totals = await EachCart((node, cart) => node.Total(cart));
        Expect("carts", Carts, totals.Where((total, cart) => total == (2 * cart) + 3).Count());
        Expect("repeated cart command", 7 + 1, await _nodes[1].Add(7, 1));
        Expect("cart events", Carts, await _nodes[2].CartsWithAllEvents(Carts, rounds: 2));

        var colour = await Keys.Get("config/colour");
        Expect("key", "green", colour?.Text);
        Expect("key's history", "red", (await Keys.Get("config/colour", new ReadOptions { Revision = colour!.ModRevision - 1 }))?.Text);
        Expect("deleted key", null, await Keys.Get("config/gone"));

        Expect("persistent actor", "one two three four", await _diary.Ask<string>("four", ShopNode.Timeout));

        var restore = ConfigurationFactory.ParseString($"akka.smr.groups.till.restore-from = \"{BackupFile}\"");
        var restored = Smr.Get(ActorSystem.Create("restored", restore.WithFallback(ShopNode.Storage(Path.Combine(_folder, "restored")))));
        restored.Start("till", Props.Create<Till>());
        Expect("backup", 42m, (await restored.Client("till").Query<decimal>(new GetSum())).Value);

        Console.WriteLine($"{_differences} differences");
        return _differences;
    }

    private Task<int[]> EachCart(Func<ShopNode, int, Task<int>> ask) =>
        Task.WhenAll(Enumerable.Range(0, Carts).Select(cart => ask(_nodes[cart % 3], cart)));

    private void Expect(string what, object? expected, object? actual)
    {
        if (Equals(expected, actual))
            return;
        _differences++;
        Console.WriteLine($"{what}: expected {expected}, but was {actual}");
    }
}
