namespace Released;

/// <summary>
/// <c>check FOLDER PORTS</c> starts five nodes on the stored folders, restores four backups, and compares what they hold.
/// <c>node FOLDER PORTS NUMBER</c> runs one <see cref="SiteNode"/>. PORTS are six ports, separated by commas.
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

        var differences = await Check.Everything();
        Console.WriteLine($"{differences} differences");
        return Math.Min(differences, 100);
    }
}
