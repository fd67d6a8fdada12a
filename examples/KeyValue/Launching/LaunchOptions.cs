using KeyValue.Options;

namespace KeyValue.Launching;

/// <summary>The launcher's command-line options.</summary>
/// <param name="Data">The parent folder of all three nodes.</param>
/// <param name="Shared">The options that are passed to every node.</param>
internal sealed record LaunchOptions(string Data, IReadOnlyList<string> Shared)
{
    public static LaunchOptions Read(IReadOnlyList<string> args)
    {
        var line = new CommandLine(args, [.. NodeOptionsReader.SharedNames, "--data"], NodeOptionsReader.SharedSwitches);
        var shared = new List<string>();
        foreach (var name in NodeOptionsReader.SharedNames)
        {
            if (line.Optional(name) is { } value)
                shared.AddRange([name, name is "--config" or "--restore" ? Path.GetFullPath(value) : value]);
        }

        shared.AddRange(NodeOptionsReader.SharedSwitches.Where(line.Has));
        return new LaunchOptions(Path.GetFullPath(line.Optional("--data") ?? DefaultData()), shared);
    }

    /// <summary>Returns the same folder on every run, so that the store keeps its data.</summary>
    private static string DefaultData()
    {
        var local = Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);
        return Path.Combine(local.Length > 0 ? local : Path.GetTempPath(), "akka-smr-keyvalue");
    }
}
