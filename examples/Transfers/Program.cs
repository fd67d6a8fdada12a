using System.Globalization;
using Transfers;

int[] ports = [.. (Environment.GetEnvironmentVariable("PORTS") ?? "4091 4092 4093").Split(' ').Select(
    port => int.Parse(port, CultureInfo.InvariantCulture))];
var folder = Path.GetFullPath(Environment.GetEnvironmentVariable("DATA") ?? Path.Combine("artifacts", "transfers"));
var count = 2000;

switch (args)
{
    case ["node", var name] when Node.Names.Contains(name):
        var system = Node.Start(name, ports, folder);

        // The node's input ends when the parent process does.
        await Console.In.ReadToEndAsync();
        await system.Terminate();
        return 0;

    case [] or [_] when args is [] || (int.TryParse(args[0], CultureInfo.InvariantCulture, out count) && count >= 100):
        return await new Story(ports, folder, count).Run() ? 0 : 1;

    default:
        Console.Error.WriteLine("Usage: Transfers [COUNT], where COUNT is the transfers per step: at least 100, and 2000 by default.");
        return 2;
}
