using System.Globalization;
using Akka.Smr;
using TwoSites;

SmrGarbageCollection.UseLowLatency();

if (Layout.FromEnvironment() is not { } layout)
{
    Console.Error.WriteLine("PORTS must have 12 ports with spaces between them: six for Akka.Remote, then six for HTTP.");
    return 2;
}

var count = 200;
switch (args)
{
    case ["node", var name] when Layout.Nodes.Contains(name):
        await Node.Build(layout, name).RunAsync();
        return 0;

    case ["child", var name] when Layout.Nodes.Contains(name):
        await Node.Build(layout, name).StartAsync();

        // The node's input ends when the parent process does.
        await Console.In.ReadToEndAsync();
        return 0;

    case [] or [_] when args is [] || (int.TryParse(args[0], CultureInfo.InvariantCulture, out count) && count is >= 10 and <= 2000):
        using (var story = new Story(layout, count))
            return await story.Run() ? 0 : 1;

    default:
        Console.Error.WriteLine("Usage: TwoSites [COUNT], where COUNT is the transfers per step: 10 to 2000, and 200 by default.");
        Console.Error.WriteLine($"       TwoSites node NAME, to run one of {string.Join(", ", Layout.Nodes)}.");
        return 2;
}
