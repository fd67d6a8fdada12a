using KeyValue.Hosting;
using KeyValue.Launching;
using KeyValue.Options;

namespace KeyValue;

/// <summary>
/// Starts one node if --node is given, downloads a backup if the first argument is "backup", and otherwise starts three nodes.
/// </summary>
internal static class Program
{
    private static async Task<int> Main(string[] words)
    {
        try
        {
            if (words is ["--help"] or ["-h"])
            {
                Console.WriteLine(Resource.Text("usage.txt"));
                return ExitCode.Left;
            }

            if (words is ["backup", var node, var file])
                return await Backup.Fetch(HostPort.Parse(node), file).ConfigureAwait(false);

            return words.Any(word => word == "--node" || word.StartsWith("--node=", StringComparison.Ordinal))
                ? await NodeHost.Run(NodeOptionsReader.Read(words)).ConfigureAwait(false)
                : await Launcher.Run(LaunchOptions.Read(words)).ConfigureAwait(false);
        }
        catch (OptionException mistake)
        {
            await Console.Error.WriteLineAsync(mistake.Message).ConfigureAwait(false);
            return ExitCode.BadConfiguration;
        }
        catch (StorageException failure)
        {
            await Console.Error.WriteLineAsync(failure.Message).ConfigureAwait(false);
            return failure.ExitCode;
        }
    }
}
