namespace Akka.Smr.TestSupport.Processes;

/// <summary>Locates installed programs.</summary>
public static class Programs
{
    /// <summary>The path of etcd's client, or null if it is not installed.</summary>
    public static string? Etcdctl { get; } = Find("etcdctl");

    /// <summary>The path of etcd's server, or null if it is not installed.</summary>
    public static string? Etcd { get; } = Find("etcd");

    /// <summary>Returns the path of a program, or null if it is not installed.</summary>
    public static string? Find(string name, string? searchPath = null) => FindAll(name, searchPath).FirstOrDefault();

    /// <summary>Returns each file of a program in the search path, which is <c>PATH</c> by default.</summary>
    public static IEnumerable<string> FindAll(string name, string? searchPath = null) =>
        (searchPath ?? Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.Combine(folder, OperatingSystem.IsWindows() ? $"{name}.exe" : name))
            .Where(File.Exists);
}
