using Akka.Smr.Cluster.Tests.Processes;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>A program that checks the data of a release, or also runs with the previous release.</summary>
/// <param name="Current">Its current build.</param>
/// <param name="ArchivedName">Its name in the release's archive, if it is there. The applications have the same assembly name.</param>
internal sealed record TestProgram(FileInfo Current, string? ArchivedName = null)
{
    public static TestProgram KeyValue { get; } = new(StoreProcess.CurrentBuild, "KeyValue.dll");

    public static TestProgram Shop { get; } = new(new FileInfo(Path.Combine(AppContext.BaseDirectory, "released.dll")));

    public static TestProgram Market { get; } = new(Built("Market"), "market.dll");

    public static TestProgram Harbor { get; } = new(Built("Harbor"), "harbor.dll");

    public static TestProgram Warehouse { get; } = new(Built("Warehouse"));

    public static TestProgram Mall { get; } = new(Built("Mall"));

    public static TestProgram Hotel { get; } = new(Built("Hotel"));

    private static FileInfo Built(string application) => new(Path.Combine(
        Repository.PathOf($"tests/Applications/{application}"),
        Path.GetRelativePath(Repository.PathOf("tests/Akka.Smr.Cluster.Tests"), AppContext.BaseDirectory),
        "released.dll"));
}
