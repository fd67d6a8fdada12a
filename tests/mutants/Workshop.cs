using System.Xml.Linq;

namespace Akka.Smr.Mutants;

/// <summary>
/// A temporary copy of the core, the projects that build on it, and their tests. It is built once, with all mutants behind a
/// <see cref="MutantSwitch"/>.
/// </summary>
public sealed class Workshop : IDisposable
{
    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(30);

    // Mutants leave unused variables and unreachable code, and need no documentation.
    private static readonly string[] BuildOptions =
    [
        "-c", "Release", "-v", "q", "--nologo", "-clp:ErrorsOnly", "-p:RunAnalyzers=false", "-p:TreatWarningsAsErrors=false",
        "-p:GenerateDocumentationFile=false", "-p:PrecompileAll=false",
    ];

    private readonly string _folder = Path.Combine(Path.GetTempPath(), "smr-mutants-" + Path.GetRandomFileName());

    /// <summary>Copies and builds the sources of these test projects, with the mutants.</summary>
    public Workshop(string root, IReadOnlyList<string> testProjects, IReadOnlyList<Mutant> mutants)
    {
        ArgumentNullException.ThrowIfNull(testProjects);
        foreach (var file in Directory.EnumerateFiles(root, "*.*").Where(
            static file => Path.GetExtension(file) is ".props" or ".targets" or ".json" or ".config"))
            Copy(root, file);
        foreach (var file in Directory.EnumerateFiles(Path.Combine(root, "tests")))
            Copy(root, file);
        var folders = new HashSet<string>(StringComparer.Ordinal);
        foreach (var project in testProjects)
            AddWithReferences(Path.Combine(root, "tests", project), folders);
        foreach (var folder in folders)
            CopyAll(root, folder);
        foreach (var file in mutants.GroupBy(mutant => Path.GetFullPath(mutant.Path, _folder)))
            File.WriteAllText(file.Key, MutantSwitch.Insert(File.ReadAllText(file.Key), file));
        foreach (var project in testProjects)
        {
            var build = Command.Run("dotnet", ["build", Path.Combine(_folder, "tests", project), .. BuildOptions], BuildTimeout);
            if (build.ExitCode != 0)
                throw new InvalidOperationException($"{project} cannot be built:\n{build.Output}");
        }
    }

    /// <summary>The folder for the results of test runs.</summary>
    public string Results => Path.Combine(_folder, "results");

    /// <summary>Returns the path of a project's test assembly.</summary>
    public string TestsOf(string project) => Path.Combine(_folder, "tests", project, "bin", "Release", "net11.0", project + ".dll");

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
