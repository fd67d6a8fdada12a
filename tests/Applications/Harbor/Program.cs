using System.Diagnostics;

namespace Released;

/// <summary>
/// <c>write FOLDER PORTS</c> runs <see cref="Write"/>, and then kills its own process. <c>check FOLDER PORTS</c> runs <see cref="Check"/>.
/// <c>node FOLDER PORTS NUMBER</c> runs an <see cref="UpgradeNode"/>, or for the number 0 a <see cref="ServerClient"/> of the first port.
/// PORTS are <see cref="Node.Ports"/>, separated by commas.
/// </summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        // All paths are relative to the folder, so that no stored file names the place where it was written.
        Directory.SetCurrentDirectory(args[1]);
        Directory.CreateDirectory("client");
        Directory.CreateDirectory("backups");
        Node.Ports = [.. args[2].Split(',').Select(int.Parse)];
        switch (args)
        {
            case ["node", .., "0"]:
                await Serve(new ServerClient(Node.Ports[0]).Execute);
                return 0;
            case ["node", .., var number]:
                var node = new UpgradeNode(int.Parse(number));
                await Serve(node.Execute);
                await node.Stop();
                return 0;
            case ["write", ..]:
                await Write.Everything();
                Process.GetCurrentProcess().Kill();
                return 1;
            default:
                var differences = await Check.Everything();
                Console.WriteLine($"{differences} differences");
                return Math.Min(differences, 100);
        }
    }

    /// <summary>Reads one command per line and prints <c>reply TEXT</c> for each. A wrong result ends the process.</summary>
    private static async Task Serve(Func<string[], Task<string>> execute)
    {
        while (Console.ReadLine() is { } line and not "stop")
            Console.WriteLine($"reply {await execute(line.Split(' '))}");
    }
}
