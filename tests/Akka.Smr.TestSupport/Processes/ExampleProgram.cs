using System.Collections.Concurrent;
using System.Reflection;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>Runs an example as a process, with its own ports and data folder.</summary>
public static class ExampleProgram
{
    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(5);
    private static readonly ConcurrentDictionary<string, Lazy<string>> Installed = new();

    /// <summary>Asserts that the example exits with 0, and returns the lines of its output.</summary>
    public static async Task<string[]> Run(string example, int ports, params string[] arguments)
    {
        using var folder = new TemporaryFolder();
        var result = await new ProcessLauncher("dotnet", [Install("examples", example), .. arguments])
        {
            IsShortRun = true,
            Environment = { ["PORTS"] = string.Join(' ', FreePorts.Take(ports)), ["DATA"] = folder.Path },
        }.Run(RunTimeout);
        return result.EnsureSuccess().StandardOutput.Split('\n');
    }

    /// <summary>
    /// Copies a project's output folder once, and returns the program in the copy. Assemblies that the tests also use are taken from the
    /// tests' folder, where they are precompiled. Copies keep the repository's layout: TwoSites finds the tool by a relative path.
    /// </summary>
    public static string Install(string folder, string project) =>
        Installed.GetOrAdd(project, _ => new Lazy<string>(() => Copy(folder, project))).Value;

    private static string Copy(string folder, string project)
    {
        var tests = new DirectoryInfo(AppContext.BaseDirectory);
        var testProject = tests.Parent!.Parent!.Parent!;
        var top = testProject.Parent!.Parent!.FullName;
        var output = Path.Combine(folder, project, "bin", tests.Parent.Name, tests.Name);
        var (built, copy) = (Path.Combine(top, output), Path.Combine(top, "artifacts", "programs", testProject.Name, output));
        foreach (var file in Directory.EnumerateFiles(built, "*", SearchOption.AllDirectories))
        {
            var name = Path.GetRelativePath(built, file);
            var (shared, target) = (Path.Combine(tests.FullName, name), Path.Combine(copy, name));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Delete(target);

            // The subfolders hold native libraries for all platforms. Writing them would delay the flushes of running nodes.
            if (name == Path.GetFileName(file))
                File.Copy(IsSameAssembly(file, shared) ? shared : file, target);
            else if (OperatingSystem.IsWindows())
                File.Copy(file, target);
            else
                File.CreateSymbolicLink(target, file);
        }

        return Path.Combine(copy, $"{project}.dll");
    }

    private static bool IsSameAssembly(string file, string other) =>
        Path.GetExtension(file) == ".dll" && File.Exists(other)
        && AssemblyName.GetAssemblyName(file).FullName == AssemblyName.GetAssemblyName(other).FullName;
}
