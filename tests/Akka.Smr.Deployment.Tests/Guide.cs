namespace Akka.Smr.Deployment.Tests;

/// <summary>The page whose program and settings the tests run.</summary>
internal static class Guide
{
    /// <summary>Returns the first code block of a language.</summary>
    public static string Block(string language) =>
        Read("docs/operations/follow-cluster.md").Split($"```{language}\n")[1].Split("```")[0];

    public static string Read(string path) => File.ReadAllText(Repository.PathOf(path)).ReplaceLineEndings("\n");
}
