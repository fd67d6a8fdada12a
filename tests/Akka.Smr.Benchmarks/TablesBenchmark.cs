using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Grows the tables of a group with one member to a multiple of its process's memory limit. Each stage is a new process, which starts from
/// the files of the previous one, verifies random rows, appends and updates rows, and is killed. The last stage only starts and verifies.
/// <code>tables [--heap-mib 64] [--stages 64,320,1280,2560] [--row-bytes 400] [--folder PATH]</code>
/// </summary>
internal static class TablesBenchmark
{
    private const int RowsPerCommand = 50;
    private const int Clients = 16;
    private const int Reads = 5000;

    public static async Task Run(string[] args)
    {
        var options = new Options(args, "heap-mib", "stages", "row-bytes", "folder", "node");
        var rowBytes = options.Number("row-bytes", 400);
        if (options.Text("node") is not null)
        {
            await RunNode(options.Folder, options.Number("node", 0), rowBytes);
            return;
        }

        var folder = Directory.CreateDirectory(Path.Combine(options.Folder, $"smr-tables-{Environment.ProcessId}")).FullName;
        var heap = options.Number("heap-mib", 64);
        Console.WriteLine($"Heap limit {heap} MiB, rows of {rowBytes} bytes. Sizes are in MiB.");
        Console.WriteLine($"{"start with",12}{"restart s",12}{"reads/s",12}{"grow to",12}{"rows/s",12}{"files",12}{"peak RSS",12}");
        try
        {
            foreach (var stage in options.Numbers("stages", 64, 320, 1280, 2560).Append(0))
                Console.WriteLine(await RunStage(folder, stage, rowBytes, heap));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<string> RunStage(string folder, int mebibytes, int rowBytes, int heap)
    {
        string[] arguments = [typeof(TablesBenchmark).Assembly.Location, "tables", "--folder", folder, "--node", Text(mebibytes)];
        using var node = new ProcessLauncher("dotnet", [.. arguments, "--row-bytes", Text(rowBytes)])
        {
            Environment = { ["DOTNET_GCHeapHardLimit"] = ((long)heap << 20).ToString("x", CultureInfo.InvariantCulture) },
        }.StartForBenchmark();
        while (true)
        {
            var line = await node.ReadLine(Timeout.InfiniteTimeSpan);
            if (line.StartsWith('='))
                return line[1..];
            Console.Error.WriteLine(line);
        }

        static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
    }

    private static async Task RunNode(string folder, int mebibytes, int rowBytes)
    {
        var clock = Stopwatch.StartNew();
        var system = ActorSystem.Create("tables", ConfigurationFactory.ParseString($$"""
            akka.loglevel = WARNING
            akka.smr.group.request-timeout = 60 s
            akka.persistence {
              log.folder = "{{folder.Replace('\\', '/')}}"
              journal.plugin = akka.persistence.journal.log
              snapshot-store.plugin = akka.persistence.snapshot-store.files
            }
            """).WithFallback(LogPersistence.DefaultConfig).WithFallback(SmrDefaults.Config));
        Smr.Get(system).Start("tables", Props.Create<Rows>());
        var client = Smr.Get(system).Client("tables");
        var before = Done(await client.Query<long>(new CountRows()));
        var restart = clock.Elapsed.TotalSeconds;

        var reads = await Rate(before == 0 ? 0 : Reads, async () =>
        {
            var key = Random.Shared.NextInt64(before);
            if (!Done(await client.Query<byte[]>(new ReadRow(key))).AsSpan().SequenceEqual(ValueOf(key, rowBytes)))
                throw new InvalidDataException($"Row {key} has the wrong value.");
        });
        var commands = Math.Max(0, (((long)mebibytes << 20) / rowBytes) - before) / RowsPerCommand;
        var writes = await Rate(commands, async () => Done(await client.Execute<long>(new AppendRows(RowsPerCommand, rowBytes))));

        var after = Done(await client.Query<long>(new CountRows()));
        if (after != before + (commands * RowsPerCommand))
            throw new InvalidDataException($"The table has {after} rows instead of {before + (commands * RowsPerCommand)}.");
        var files = new DirectoryInfo(folder).EnumerateFiles("*.db*", SearchOption.AllDirectories).Sum(static file => file.Length);
        using var process = Process.GetCurrentProcess();
        Console.WriteLine(
            $"={(before * rowBytes) >> 20,12:N0}{restart,12:N2}{reads,12:N0}{(after * rowBytes) >> 20,12:N0}{writes * RowsPerCommand,12:N0}"
            + $"{files >> 20,12:N0}{process.PeakWorkingSet64 >> 20,12:N0}");
        await system.WhenTerminated;
    }

    private static async Task<double> Rate(long count, Func<Task> call)
    {
        var (clock, left) = (Stopwatch.StartNew(), count);
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async _ =>
        {
            while (Interlocked.Decrement(ref left) >= 0)
                await call();
        }));
        return count / clock.Elapsed.TotalSeconds;
    }

    private static T Done<T>(SmrResult<T> result) => result.IsDone ? result.Value! : throw new InvalidOperationException(result.ToString());

    private static byte[] ValueOf(long key, int length)
    {
        var value = new byte[length];
        for (var (i, state) = (0, (ulong)key); i < length; i++)
            value[i] = (byte)((state = (state * 6364136223846793005UL) + 1442695040888963407UL) >> 56);
        return value;
    }

    internal sealed record AppendRows(int Count, int RowBytes);

    internal sealed record CountRows;

    internal sealed record ReadRow(long Key);

    /// <summary>Each command appends rows, and rewrites one random row.</summary>
    private sealed class Rows : TableStateMachine
    {
        public Rows()
        {
            var rows = Table<long, byte[]>("rows");
            var counts = Table<int, long>("counts");
            Command<AppendRows>(append =>
            {
                var first = counts.Get(0);
                for (var key = first; key < first + append.Count; key++)
                    rows[key] = ValueOf(key, append.RowBytes);
                var old = (long)(Apply.Random.NextDouble() * first);
                rows[old] = rows[old];
                return counts[0] = first + append.Count;
            });
            Query<CountRows>(_ => counts.Get(0));
            Query<ReadRow>(read => rows[read.Key]);
        }
    }
}
