namespace Released;

/// <summary>
/// <c>check FOLDER PORTS</c> runs <see cref="Check"/>. <c>node FOLDER PORTS NUMBER</c> runs an <see cref="UpgradeNode"/> or a
/// <see cref="SlotNode"/>. PORTS are <see cref="Node.Ports"/>, separated by commas.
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
    /// node, also after <c>shut-down</c>, which saves the time to compile the code again. <c>start HOLD CONNECTION</c> starts it on slots.
    /// </summary>
    private static async Task<int> Serve(int number)
    {
        Func<string[], Task<string>>? execute = null;
        while (Console.ReadLine()?.Split(' ', 3) is { } words)
        {
            if (words is ["start", var hold])
                execute = new UpgradeNode(number, hold).Execute;
            if (words is ["start", var holdOfSlots, var connection])
                execute = new SlotNode(Node.Ports, number, holdOfSlots, connection).Execute;
            Console.WriteLine($"reply {await execute!(words)}");
        }

        return 0;
    }
}
