using System.Runtime.CompilerServices;

namespace Akka.Smr.TestSupport;

/// <summary>Locates the sources from which the tests were built.</summary>
public static class Repository
{
    public static string Root { get; } = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(SourceFile())!, "..", ".."));

    /// <summary>Resolves a relative path from the root.</summary>
    public static string PathOf(string path) => Path.GetFullPath(path, Root);

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
