using System.Xml.Linq;

namespace Akka.Smr.Mutants;

/// <summary>A temporary copy of the repository. It is built once, with all mutants behind a <see cref="MutantSwitch"/>.</summary>
public sealed class Workshop : IDisposable
{
    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(30);

    // Mutants leave unused variables and unreachable code, and need no documentation. Their #line directives name no file to embed.
    // Without the parent's configuration, a project that the solution does not list would be built for debugging.
    private static readonly string[] BuildOptions =
    [
        "-c", "Release", "-v", "q", "--nologo", "-clp:ErrorsOnly", "-p:RunAnalyzers=false", "-p:TreatWarningsAsErrors=false",
        "-p:GenerateDocumentationFile=false", "-p:EmbedAllSources=false", "-p:DebugType=none",
        "-p:ShouldUnsetParentConfigurationAndPlatform=false",
    ];

    private static readonly string[] NotSources = [".git", "artifacts", "bin", "node_modules", "obj"];

    private readonly string _folder = Path.Combine(Path.GetTempPath(), "smr-mutants-" + Path.GetRandomFileName());

    /// <summary>Copies the sources, and builds these test projects with the mutants.</summary>
    public Workshop(string root, IReadOnlyList<string> testProjects, IReadOnlyList<Mutant> mutants)
    {
        ArgumentNullException.ThrowIfNull(testProjects);
        Copy(root, _folder);
        foreach (var file in mutants.GroupBy(mutant => Path.GetFullPath(mutant.Path, _folder)))
            File.WriteAllText(file.Key, MutantSwitch.Insert(File.ReadAllText(file.Key), file));

        var solution = Path.Combine(_folder, "Mutants.slnx");
        var projects = testProjects.Select(static name => new XElement("Project", new XAttribute("Path", $"tests/{name}/{name}.csproj")));
        new XElement("Solution", projects).Save(solution);
        var build = Command.Run("dotnet", ["build", solution, .. BuildOptions], BuildTimeout);
        if (build.ExitCode != 0)
            throw new InvalidOperationException($"The mutants cannot be built:\n{build.Output}");
    }

    /// <summary>The settings of the test hosts.</summary>
    public string RunSettings => Path.Combine(_folder, "tests", "tests.runsettings");

    /// <summary>The folder for the results of test runs.</summary>
    public string Results => Path.Combine(_folder, "results");

    /// <summary>Returns the path of a project's test assembly.</summary>
    public string TestsOf(string project) => Path.Combine(_folder, "tests", project, "bin", "Release", "net11.0", project + ".dll");

    /// <summary>Removes the folder.</summary>
    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static void Copy(string source, string target)
    {
        Directory.CreateDirectory(target);
        foreach (var file in Directory.EnumerateFiles(source))
            File.Copy(file, Path.Combine(target, Path.GetFileName(file)));
        foreach (var name in Directory.EnumerateDirectories(source).Select(Path.GetFileName).Except(NotSources))
            Copy(Path.Combine(source, name!), Path.Combine(target, name!));
    }
}
