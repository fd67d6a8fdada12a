namespace Released;

/// <summary>
/// <c>check FOLDER PORTS</c> runs <see cref="Check"/>. <c>node FOLDER PORTS NUMBER</c> runs an <see cref="UpgradeNode"/>. PORTS are
/// <see cref="Node.Ports"/>, separated by commas.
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
        if (args is ["node", .., var number])
            return await Serve(int.Parse(number));

        var differences = await Check.Everything();
        Console.WriteLine($"{differences} differences");
        return Math.Min(differences, 100);
    }

    /// <summary>
    /// Reads one command per line and prints <c>reply TEXT</c> for each. A wrong result ends the process. <c>start HOLD</c> starts the
    /// node, also after <c>shut-down</c>, which saves the time to compile the code again.
    /// </summary>
    private static async Task<int> Serve(int number)
    {
        UpgradeNode? node = null;
        while (Console.ReadLine()?.Split(' ') is { } words)
        {
            if (words is ["start", var hold])
                node = new UpgradeNode(number, hold);
            Console.WriteLine($"reply {await node!.Execute(words)}");
        }

        return 0;
    }
}
