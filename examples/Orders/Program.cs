using System.Globalization;
using Orders;

int[] ports = [.. (Environment.GetEnvironmentVariable("PORTS") ?? "4071 4072 4073 4074").Split(' ').Select(
    port => int.Parse(port, CultureInfo.InvariantCulture))];
var folder = Path.GetFullPath(Environment.GetEnvironmentVariable("DATA") ?? Path.Combine("artifacts", "orders"));

switch (args)
{
    case ["node", var name]:
        var system = Node.Start(name, ports, folder);

        // The parent process stops the node by closing its input. Coordinated shutdown then transfers the node's leaderships.
        while (Console.ReadLine() is not null)
        {
        }

        await system.Terminate();
        return 0;

    case [] or [_] when args is [] || int.TryParse(args[0], CultureInfo.InvariantCulture, out var number) && number >= 100:
        return await new Story(ports, folder, args is [] ? 100_000 : int.Parse(args[0], CultureInfo.InvariantCulture)).Run() ? 0 : 1;

    default:
        Console.Error.WriteLine("Usage: Orders [COUNT], where COUNT is the number of orders: at least 100, and 100000 by default.");
        return 2;
}
