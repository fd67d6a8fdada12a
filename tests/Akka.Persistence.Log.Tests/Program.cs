using System.Globalization;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Snapshots;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Log.Tests.Processes;
using Akka.Persistence.Log.Tests.Workloads;

namespace Akka.Persistence.Log.Tests;

/// <summary>
/// The entry point of the tests' child processes. <c>work FOLDER SEED FROM FORMAT</c> runs operations until it is killed, and prints the
/// number of each completed one. <c>blocked FOLDER</c> writes while the .NET thread pool is blocked. <c>write FOLDER FORMAT</c> writes an
/// event and a snapshot.
/// </summary>
internal static class Program
{
    public static ChildProcess Start(params string[] args) =>
        new ProcessLauncher("dotnet", [typeof(Program).Assembly.Location, .. args]).Start();

    /// <summary>Runs this program under a wrapper command, if any, and returns its output.</summary>
    public static async Task<string> Run(string[] wrapper, params string[] args)
    {
        string[] command = [.. wrapper, "dotnet", typeof(Program).Assembly.Location, .. args];
        return (await new ProcessLauncher(command[0], command[1..]).Run()).StandardOutput.Trim();
    }

    public static void Main(string[] args)
    {
        if (args[0] == "blocked")
        {
            Console.WriteLine(BlockedPool.Run(args[1]));
            return;
        }

        var folder = new LogFolder(args[1], Formats.Named(args[^1]), PhysicalDisk.Instance);
        if (args[0] == "write")
        {
            Console.WriteLine(Write(folder));
            return;
        }

        using var subject = new StorageUnderTest(folder.Events, folder.Snapshots);
        var done = int.Parse(args[3], CultureInfo.InvariantCulture);
        foreach (var operation in Operation.From(int.Parse(args[2], CultureInfo.InvariantCulture)).Skip(done))
        {
            try
            {
                subject.Execute(operation);
            }
            catch (IOException refused)
            {
                Console.WriteLine(refused.Message);
                return;
            }

            Console.WriteLine(++done);
        }
    }

    private static string Write(LogFolder folder)
    {
        try
        {
            var payload = new StoredPayload(4, "", [1]);
            var number = folder.Events.HighestOf("p").GetAwaiter().GetResult() + 1;
            folder.Events.Write([("p", new StoredEvent(number, 1, "writer", "", payload))], true).GetAwaiter().GetResult();
            folder.Snapshots.Save(new StoredSnapshot("p", number, 1, payload)).GetAwaiter().GetResult();
            return "written";
        }
        catch (IOException failure)
        {
            return failure.Message;
        }
    }
}
