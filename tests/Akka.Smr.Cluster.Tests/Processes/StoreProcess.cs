namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Starts the key-value example, or another program in the tests' output folder.</summary>
internal static class StoreProcess
{
    private static readonly FileInfo Host = new(Path.Combine(AppContext.BaseDirectory, "Bank.dll"));

    /// <summary>The example as it was built with the tests.</summary>
    public static FileInfo CurrentBuild { get; } = new(Path.Combine(AppContext.BaseDirectory, "KeyValue.dll"));

    /// <summary>Starts the current build of the example.</summary>
    public static ChildProcess Start(params IEnumerable<string> arguments) => Start(CurrentBuild, null, arguments);

    /// <summary>Starts the given program, with an optional heap limit.</summary>
    public static ChildProcess Start(FileInfo program, long? heapBytes, IEnumerable<string> arguments)
    {
        var launcher = new ProcessLauncher("dotnet", [program.FullName, .. arguments]) { IsShortRun = true };
        if (heapBytes is { } limit)
            launcher.Environment["DOTNET_GCHeapHardLimit"] = $"{limit:X}";
        return launcher.Start();
    }

    /// <summary>Starts a node of <c>tests/Applications/Bank</c> with these configuration files.</summary>
    public static ChildProcess Bank(params IEnumerable<string> files) => Start(Host, null, ["bank", .. files]);

    /// <summary>Starts a node whose cluster singleton writes into the folder.</summary>
    public static ChildProcess Vault(string folder, IEnumerable<string> files) => Start(Host, null, ["vault", folder, .. files]);
}
