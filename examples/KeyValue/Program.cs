using Akka.Smr;
using KeyValue.Hosting;
using KeyValue.Launching;
using KeyValue.Options;

namespace KeyValue;

/// <summary>
/// Starts one node if --node is given, downloads a backup if the first argument is "backup", and otherwise starts three nodes.
/// </summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        SmrGarbageCollection.UseLowLatency();
        try
        {
            if (args is ["--help"] or ["-h"])
            {
                Console.WriteLine(Resource.Text("usage.txt"));
                return ExitCode.Success;
            }

            if (args is ["backup", var node, var file])
                return await Backup.Fetch(HostPort.Parse(node), file).ConfigureAwait(false);

            return args.Any(arg => arg == "--node" || arg.StartsWith("--node=", StringComparison.Ordinal))
                ? await NodeHost.Run(NodeOptionsReader.Read(args)).ConfigureAwait(false)
                : await Launcher.Run(LaunchOptions.Read(args)).ConfigureAwait(false);
        }
        catch (OptionException error)
        {
            await Console.Error.WriteLineAsync(error.Message).ConfigureAwait(false);
            return ExitCode.BadConfiguration;
        }
        catch (StorageException failure)
        {
            await Console.Error.WriteLineAsync(failure.Message).ConfigureAwait(false);
            return failure.ExitCode;
        }
    }
}
