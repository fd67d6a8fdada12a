namespace Released;

/// <summary><c>check FOLDER PORTS</c> runs <see cref="StoredData"/>. PORTS are the three members' ports, separated by commas.</summary>
internal static class Program
{
    private static Task<int> Main(string[] args) =>
        new StoredData(Path.GetFullPath(args[1]), [.. args[2].Split(',').Select(int.Parse)]).Check();
}
