namespace Akka.Smr.Mutants;

/// <summary>A private copy of the built tests, so that several mutants can be tested at the same time.</summary>
/// <param name="folder">The folder of the copy.</param>
public sealed class Bench(string folder)
{
    // The original contents of the assemblies that the current mutant has replaced.
    private readonly Dictionary<string, byte[]> _originals = new(StringComparer.Ordinal);

    /// <summary>The folder for test results.</summary>
    public string Results => Path.Combine(folder, "results");

    /// <summary>Returns the path of a project's test assembly.</summary>
    public string TestsOf(string project) => Path.Combine(folder, project, project + ".dll");

    /// <summary>Copies the built tests of a project into this bench.</summary>
    internal void CopyTests(string project, string from)
    {
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(folder, project, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }

    /// <summary>Installs a built mutant assembly, after restoring the assemblies that the previous mutant replaced.</summary>
    internal void Install(string mutant)
    {
        foreach (var (replaced, original) in _originals)
            File.WriteAllBytes(replaced, original);
        _originals.Clear();
        foreach (var project in Directory.EnumerateDirectories(folder))
        {
            var replaced = Path.Combine(project, Path.GetFileName(mutant));
            if (!File.Exists(replaced))
                continue;
            _originals.Add(replaced, File.ReadAllBytes(replaced));
            File.Copy(mutant, replaced, overwrite: true);
        }
    }
}
