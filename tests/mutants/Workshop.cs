using System.Xml.Linq;

namespace Akka.Smr.Mutants;

/// <summary>
/// A temporary copy of the core, the projects that build on it, and their tests. The tests are built once and copied to benches. For each
/// mutant only its own project is built, and the resulting assembly replaces the original in a bench.
/// </summary>
public sealed class Workshop : IDisposable
{
    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(10);

    // Mutants leave unused variables and unreachable code, and need no documentation. A warm compiler server builds a mutant in a second,
    // provided that it does not also serve the machine's other builds.
    private static readonly string[] BuildOptions =
    [
        "-c", "Release", "-v", "q", "--nologo", "-p:RunAnalyzers=false", "-p:TreatWarningsAsErrors=false",
        "-p:GenerateDocumentationFile=false", "-p:Precompile=false",
        "-p:UseSharedCompilation=true", $"-p:SharedCompilationId=smr-mutants-{Environment.ProcessId}",
    ];

    private readonly Lock _sources = new();
    private readonly IReadOnlyList<string> _testProjects;

    private readonly string _folder = Path.Combine(Path.GetTempPath(), "smr-mutants-" + Path.GetRandomFileName());

    /// <summary>Copies and builds the unmodified sources of these test projects.</summary>
    public Workshop(string root, IReadOnlyList<string> testProjects)
    {
        _testProjects = testProjects;
        foreach (var file in Directory.EnumerateFiles(root, "*.*").Where(
            static file => Path.GetExtension(file) is ".props" or ".targets" or ".json" or ".config"))
            Copy(root, file);
        foreach (var file in Directory.EnumerateFiles(Path.Combine(root, "tests")))
            Copy(root, file);
        var folders = new HashSet<string>(StringComparer.Ordinal);
        foreach (var project in _testProjects)
            AddWithReferences(Path.Combine(root, "tests", project), folders);
        foreach (var folder in folders)
            CopyAll(root, folder);
        foreach (var project in _testProjects)
        {
            var build = Command.Run("dotnet", ["build", Path.Combine(_folder, "tests", project), .. BuildOptions], BuildTimeout);
            if (build.ExitCode != 0)
                throw new InvalidOperationException($"{project} cannot be built:\n{build.Output}");
        }
    }

    /// <summary>Creates a bench with the unmodified assemblies.</summary>
    public Bench Furnish(string name)
    {
        var bench = new Bench(Path.Combine(_folder, "benches", name));
        foreach (var project in _testProjects)
            bench.CopyTests(project, OutputOf(project));
        return bench;
    }

    /// <summary>Returns the path of a project's test assembly beside the unmodified code.</summary>
    internal string OriginalTestsOf(string project) => Path.Combine(OutputOf(project), project + ".dll");

    /// <summary>Builds a mutant and installs it in a bench. Returns false if it does not compile.</summary>
    public bool Make(Mutant mutant, Bench bench, out string complaint)
    {
        ArgumentNullException.ThrowIfNull(mutant);
        ArgumentNullException.ThrowIfNull(bench);
        using var oneAtATime = _sources.EnterScope();
        var path = Path.Combine(_folder, mutant.Path);
        var original = File.ReadAllText(path);
        var project = Path.Combine(_folder, "src", mutant.Project);
        File.WriteAllText(path, mutant.ApplyTo(original));
        try
        {
            var build = Command.Run("dotnet", ["build", project, "--no-restore", "--no-dependencies", .. BuildOptions], BuildTimeout);
            complaint = build.Output;
            if (build.ExitCode != 0)
                return false;
        }
        finally
        {
            File.WriteAllText(path, original);
        }

        bench.Install(Path.Combine(project, "bin", "Release", "net11.0", mutant.Project + ".dll"));
        return true;
    }

    /// <summary>Removes the folder.</summary>
    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>Adds a project's folder, and recursively the folders of its project references and linked source files.</summary>
    private static void AddWithReferences(string folder, HashSet<string> folders)
    {
        if (!folders.Add(folder))
            return;
        foreach (var project in Directory.EnumerateFiles(folder, "*.csproj"))
        {
            var content = XDocument.Load(project);
            foreach (var reference in content.Descendants("ProjectReference"))
                AddWithReferences(FolderOf(folder, reference), folders);
            foreach (var linked in content.Descendants("Compile").Where(static linked => linked.Attribute("Include") is not null))
                folders.Add(FolderOf(folder, linked));
        }
    }

    private static string FolderOf(string project, XElement included) =>
        Path.GetDirectoryName(Path.GetFullPath(Path.Combine(project, (string)included.Attribute("Include")!)))!;

    private string OutputOf(string project) => Path.Combine(_folder, "tests", project, "bin", "Release", "net11.0");

    private void CopyAll(string root, string folder)
    {
        foreach (var file in Directory.EnumerateFiles(folder))
            Copy(root, file);
        foreach (var below in Directory.EnumerateDirectories(folder).Where(static below => Path.GetFileName(below) is not ("bin" or "obj")))
            CopyAll(root, below);
    }

    private void Copy(string root, string file)
    {
        var target = Path.Combine(_folder, Path.GetRelativePath(root, file));
        Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        File.Copy(file, target, overwrite: true);
    }
}
