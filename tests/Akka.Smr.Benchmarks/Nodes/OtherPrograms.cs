namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>Finds the rivals that have projects outside the solution, so that its build needs none of their packages.</summary>
internal static class OtherPrograms
{
    /// <summary>Returns the assembly of a project beside this one, in the same configuration.</summary>
    public static string Find(string project)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        var tests = own.Parent!.Parent!.Parent!.Parent!.FullName;
        var program = Path.Combine(tests, project, "bin", own.Parent.Name, own.Name, $"{project}.dll");
        return File.Exists(program)
            ? program
            : throw new FileNotFoundException($"{project} is not built. Run: dotnet build tests/{project} -c {own.Parent.Name}");
    }
}
