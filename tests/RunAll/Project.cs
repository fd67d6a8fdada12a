using System.IO.Enumeration;
using System.Xml.Linq;

namespace RunAll;

/// <summary>A project file, read as plain XML because evaluating it with MSBuild would take seconds.</summary>
internal sealed class Project
{
    private readonly string _root;

    // Patterns for the files that the project names, which include other projects.
    private readonly string[] _included;

    public Project(string root, string file)
    {
        _root = root;
        File = file;
        Folder = file[..(file.LastIndexOf('/') + 1)];
        var elements = XDocument.Load(Path.Combine(root, file)).Descendants().ToList();
        IsTest = elements.Exists(static element => element is { Name.LocalName: "IsTestProject", Value: "true" });
        SlowTestsAreLong = elements.Exists(static element => element is { Name.LocalName: "SlowTestsAreLong", Value: "true" });
        _included =
        [
            .. from include in elements.Attributes("Include")
               from path in include.Value.Replace('\\', '/').Split(';')
               select Path.GetRelativePath(root, Path.Combine(root, Folder, path.Replace("**/", "*"))).Replace('\\', '/'),
        ];
    }

    /// <summary>The path of the project file. All paths are relative to the repository, and have forward slashes.</summary>
    public string File { get; }

    public string Folder { get; }

    public string Name => Path.GetFileNameWithoutExtension(File);

    public bool IsTest { get; }

    /// <summary>True if only <c>--all</c> runs the project's slow tests.</summary>
    public bool SlowTestsAreLong { get; }

    /// <summary>The length of the source code.</summary>
    public int Size => Sources.Length;

    private string Sources => field ??= string.Concat(
        Directory.EnumerateFiles(Path.Combine(_root, Folder), "*.cs", SearchOption.AllDirectories).Select(System.IO.File.ReadAllText));

    public bool Contains(string file) => file.StartsWith(Folder, StringComparison.Ordinal);

    /// <summary>Returns true for a linked file or a referenced project.</summary>
    public bool Includes(string file) => _included.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, file));

    /// <summary>Returns true if the project's code names the file, as a test does that reads a page of the manual.</summary>
    public bool Mentions(string file) => Sources.Contains(Path.GetFileName(file), StringComparison.Ordinal);
}
