using System.Reflection;

namespace RunAll;

/// <summary>
/// Runs built tests with the newest Akka.NET that the packages allow. As in an application, the product stays compiled against the oldest.
/// </summary>
internal static class NewestAkka
{
    public const string Name = "newest-akka";

    private static string Assemblies => Path.GetFullPath($"artifacts/{Name}");

    /// <summary>Tells <c>AkkaReleaseTests</c> which version must be loaded.</summary>
    public static (string Name, string Value) Variable =>
        ("SMR_NEWEST_AKKA", AssemblyName.GetAssemblyName(Path.Combine(Assemblies, "Akka.dll")).Version!.ToString(3));

    /// <summary>Restores the assemblies. Returns the reason why that has failed, or null.</summary>
    public static async Task<string?> Restore()
    {
        var (exitCode, output, errors) = await Command.Run(
        [
            "dotnet", "msbuild", $"tests/{Name}/Assemblies.proj", "-restore", "-t:Install", "-v:q", "-nodeReuse:false",
            $"-p:Destination={Assemblies}",
        ]);
        return exitCode == 0 ? null : $"Could not restore the newest Akka.NET.\n{output}{errors}";
    }

    /// <summary>Returns a sibling of a build's output folder, with the same files but the newest assemblies.</summary>
    public static string Mirror(string output)
    {
        var mirror = $"{output}-{Name}";
        if (Directory.Exists(mirror))
            Directory.Delete(mirror, recursive: true);
        foreach (var file in Directory.EnumerateFiles(output, "*", SearchOption.AllDirectories))
        {
            var relative = Path.GetRelativePath(output, file);
            var newest = Path.Combine(Assemblies, relative);
            var copy = Path.Combine(mirror, relative);
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(File.Exists(newest) ? newest : file, copy);
        }

        return mirror;
    }
}
