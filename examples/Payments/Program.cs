using System.Globalization;
using Orders;
using Payments;

const int Count = 10_000;
int[] ports = [.. (Environment.GetEnvironmentVariable("PORTS") ?? "4101 4102 4103 9192 9193 9194").Split(' ').Select(
    port => int.Parse(port, CultureInfo.InvariantCulture))];
var folder = Path.GetFullPath(Environment.GetEnvironmentVariable("DATA") ?? Path.Combine("artifacts", "payments"));
var (peerPorts, kafkaPorts) = (ports[..3], ports[3..]);
string[] names = ["n1", "n2", "n3"];

if (args is ["node", var own])
{
    var index = Array.IndexOf(names, own);
    await Node.Run(index, peerPorts, kafkaPorts[index], Path.Combine(folder, own));
    return;
}

foreach (var data in names.Select(name => Path.Combine(folder, name)).Where(Directory.Exists))
    Directory.Delete(data, recursive: true);
Console.WriteLine("Starting three nodes.");
var nodes = Array.ConvertAll(names, NodeProcess.Start);
try
{
    using var shop = new Shop(string.Join(',', kafkaPorts.Select(port => $"127.0.0.1:{port}")));
    await shop.FindLeaderPort();
    await shop.Pay(Count);
    shop.ReadReceipts(Count);
    Console.WriteLine($"{Count} payments have their receipts.");

    var leader = Array.IndexOf(kafkaPorts, await shop.FindLeaderPort());
    var (early, late) = (shop.Pay(Count / 2), shop.Pay(Count / 2));
    await early;
    await nodes[leader].Kill();
    Console.WriteLine($"Killed the leader, {names[leader]}, with payments in flight.");

    await Task.WhenAll(late, shop.Pay(Count));
    shop.ReadReceipts(2 * Count);
    Console.WriteLine($"{names[Array.IndexOf(kafkaPorts, await shop.FindLeaderPort())]} leads now.");
    Console.WriteLine($"{3 * Count} receipts have arrived once and in order, with {shop.Rebalances} rebalances.");
}
finally
{
    foreach (var node in nodes)
        await node.Kill();
}
