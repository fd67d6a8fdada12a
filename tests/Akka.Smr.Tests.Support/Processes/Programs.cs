namespace Akka.Smr.Coordination.Etcd.Tests.Comparison;

/// <summary>Locates the etcd executables, if they are installed.</summary>
internal static class Programs
{
    /// <summary>The path of the client, or null if it is not installed.</summary>
    public static string? Etcdctl { get; } = Find("etcdctl");

    /// <summary>The path of the server, or null if it is not installed.</summary>
    public static string? Etcd { get; } = Find("etcd");

    private static string? Find(string name) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .SelectMany(folder => new[] { Path.Combine(folder, name), Path.Combine(folder, name + ".exe") })
            .FirstOrDefault(File.Exists);
}
