namespace Released;

/// <summary>
/// <c>write FOLDER PORTS</c> and <c>check FOLDER PORTS</c> run <see cref="StoredData"/>; <c>client FOLDER PORTS</c> runs a
/// <see cref="ProxyClient"/>. PORTS are the three members' ports, separated by commas.
/// </summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        var (folder, ports) = (Path.GetFullPath(args[1]), args[2].Split(',').Select(int.Parse).ToArray());
        if (args[0] == "client")
            return await new ProxyClient(folder, ports).Run();

        var data = new StoredData(folder, ports);
        return args[0] == "write" ? await data.WriteAndCrash() : await data.Check();
    }
}
