using System.Diagnostics;

namespace Released;

/// <summary>
/// <c>write FOLDER</c> runs <see cref="Write"/>, and then kills its own process. <c>check FOLDER</c> runs <see cref="Check"/>, which
/// changes the folders. The stored addresses fix the loopback ports 26451 to 26470.
/// </summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        // All paths are relative to the folder, so that no stored file names the place where it was written.
        Directory.SetCurrentDirectory(Directory.CreateDirectory(args[1]).FullName);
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
