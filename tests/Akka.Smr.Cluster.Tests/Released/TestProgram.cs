using Akka.Smr.Cluster.Tests.Processes;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>A program that runs with both the current and a released version.</summary>
/// <param name="Current">Its current build.</param>
/// <param name="ArchivedName">Its name in <c>program.tgz</c>. Four programs have the same assembly name.</param>
internal sealed record TestProgram(FileInfo Current, string ArchivedName)
{
    public static TestProgram KeyValue { get; } = new(StoreProcess.CurrentBuild, "KeyValue.dll");

    public static TestProgram Shop { get; } = new(new FileInfo(Path.Combine(AppContext.BaseDirectory, "released.dll")), "shop.dll");

    public static TestProgram Market { get; } = new(Built("tests/Applications/Market", "released.dll"), "market.dll");

    public static TestProgram Harbor { get; } = new(Built("tests/Applications/Harbor", "released.dll"), "harbor.dll");

    /// <summary>No archive has it, because it only checks stored data.</summary>
    public static TestProgram Warehouse { get; } = new(Built("tests/Applications/Warehouse", "released.dll"), "warehouse.dll");

    /// <summary>The current build of the tool.</summary>
    public static FileInfo Tool { get; } = Built("src/Akka.Smr.Cli", "Akka.Smr.Cli.dll");

    private static FileInfo Built(string project, string file) => new(Path.Combine(
        Repository.PathOf(project),
        Path.GetRelativePath(Repository.PathOf("tests/Akka.Smr.Cluster.Tests"), AppContext.BaseDirectory),
        file));
}
