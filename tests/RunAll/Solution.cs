using System.Text.RegularExpressions;

namespace RunAll;

/// <summary>The projects of the solution, and their dependencies on files and on each other.</summary>
internal sealed class Solution(string root)
{
    public const string FileName = "Akka.Smr.sln";

    // It checks the links, public types, hazards and mutants of the whole repository.
    private const string RepositoryChecks = "Akka.Smr.Conventions.Tests";

    public IReadOnlyList<Project> Projects { get; } =
    [
        .. Regex.Matches(File.ReadAllText(Path.Combine(root, FileName)), @"[^""]+\.[cf]sproj")
            .Select(file => new Project(root, file.Value.Replace('\\', '/')))
            .OrderBy(static project => project.Name, StringComparer.Ordinal),
    ];

    /// <summary>Finds a test project by its path or its name. The name can omit ".Tests", and its first parts if it stays unique.</summary>
    public Project TestProjectNamed(string name)
    {
        var given = Path.GetFileName(Path.TrimEndingDirectorySeparator(name)).Replace(".csproj", "");
        string[] forms = [given, $"{given}.Tests", $"Akka.Smr.{given}", $"Akka.Smr.{given}.Tests"];
        var tests = Projects.Where(static project => project.IsTest).ToList();
        var named = tests.Find(project => forms.Contains(project.Name, StringComparer.OrdinalIgnoreCase));
        var ending = tests.FindAll(project => project.Name.EndsWith($".{given}.Tests", StringComparison.OrdinalIgnoreCase));
        return named ?? (ending is [var only] ? only : null) ?? throw new UsageException(
            $"No test project is named \"{name}\". Choose from:\n  {string.Join("\n  ", tests.Select(static project => project.Name))}");
    }

    /// <summary>Returns the projects whose build or tests may depend on the files. In doubt, it returns all.</summary>
    public IReadOnlyList<Project> AffectedBy(IReadOnlyCollection<string> files)
    {
        if (files.Count == 0)
            return [];
        var affected = files.SelectMany(BuiltFrom).ToHashSet();
        for (var count = 0; count < affected.Count;)
        {
            count = affected.Count;
            affected.UnionWith([.. Projects.Where(project => affected.Any(other => project.Includes(other.File)))]);
        }

        return [.. Projects.Where(project => affected.Contains(project) || Reads(project))];

        bool Reads(Project project) => project.Name == RepositoryChecks || (project.IsTest && files.Any(project.Mentions));
    }

    private IEnumerable<Project> BuiltFrom(string file)
    {
        if (file.StartsWith("docs/", StringComparison.Ordinal) || file.EndsWith(".md", StringComparison.Ordinal))
            return Projects.Where(project => project.Includes(file));

        // Other projects use this folder through a .props file, which Project does not read.
        var isImported = file.StartsWith("src/Akka.Smr.Templates/", StringComparison.Ordinal);
        return isImported || !Projects.Any(project => project.Contains(file))
            ? Projects
            : Projects.Where(project => project.Contains(file) || project.Includes(file));
    }
}
