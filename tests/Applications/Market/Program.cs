using System.Diagnostics;

namespace Released;

/// <summary>
/// <c>write FOLDER PORTS</c> fills the folders of five nodes and four backups, and then kills its own process. <c>check FOLDER PORTS</c>
/// starts the nodes on those folders, restores the backups, and compares what they hold. <c>node FOLDER PORTS NUMBER</c> runs one
/// <see cref="SiteNode"/>. PORTS are six ports, separated by commas.
/// </summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        // All paths are relative to the folder, so that no stored file names the place where it was written.
        Directory.SetCurrentDirectory(args[1]);
        Node.Ports = [.. args[2].Split(',').Select(int.Parse)];
        if (args[0] == "node")
            return await new SiteNode(int.Parse(args[3])).Serve();
        if (args[0] == "write")
        {
            await Write.Everything();
            Process.GetCurrentProcess().Kill();
        }

        var differences = await Check.Everything();
        Console.WriteLine($"{differences} differences");
        return Math.Min(differences, 100);
    }
}
