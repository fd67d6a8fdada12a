namespace Released;

/// <summary>
/// <c>check FOLDER</c> runs <see cref="Check"/>, which changes the folders. The stored addresses fix the loopback ports 26451 to 26470.
/// </summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        // The stored paths are relative to the folder.
        Directory.SetCurrentDirectory(args[1]);
        var differences = await Check.Everything();
        Console.WriteLine($"{differences} differences");
        return Math.Min(differences, 100);
    }
}
