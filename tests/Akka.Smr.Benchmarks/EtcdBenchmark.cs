using Akka.Smr.Benchmarks.Comparisons;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>Runs the same gRPC client against three processes of <c>smr serve</c> and three of etcd, in turns and with defaults.</summary>
internal static class EtcdBenchmark
{
    private const int Members = 3;
    private const int WarmUpClients = 64;

    public static async Task Run(string[] args)
    {
        var options = new Options(args, "clients", "bytes", "seconds", "warm-up", "rounds", "rows", "folder");
        using var processes = new Processes(options.Folder);
        using var smr = new GrpcLoad("smr serve", StartServers(processes), options.Number("bytes", 128));
        using var cluster = await EtcdCluster.Start(options.Folder);
        using var etcd = new GrpcLoad("etcd", cluster.Endpoints, options.Number("bytes", 128));
        await Task.WhenAll(smr.Prepare(), etcd.Prepare());
        Console.WriteLine(Report.Head);
        foreach (var kind in options.Choices("rows", [GrpcLoad.Puts, GrpcLoad.Ranges, GrpcLoad.Watches]))
        {
            // This lets .NET compile the server, and the client of both.
            await smr.Measure(kind, WarmUpClients, options.Seconds("warm-up", 30));
            foreach (var clients in options.Numbers("clients", 1, 64, 1024))
            {
                List<Row> own = [], rival = [];
                for (var round = 0; round < options.Number("rounds", 3); round++)
                {
                    own.Add(await smr.Measure(kind, clients, options.Seconds("seconds", 4)));
                    rival.Add(await etcd.Measure(kind, clients, options.Seconds("seconds", 4)));
                }

                Console.WriteLine(Report.LineOf(Row.Median(own)));
                Console.WriteLine(Report.LineOf(Row.Median(rival)));
                if (kind == GrpcLoad.Puts)
                    Findings.AtLeast($"puts to etcd's, {clients} clients", Row.Median(own).PerSecond / Row.Median(rival).PerSecond, 1.2);
            }
        }
    }

    private static Uri[] StartServers(Processes processes)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        var program = Repository.PathOf($"src/Akka.Smr.Cli/bin/{own.Parent!.Name}/{own.Name}/Akka.Smr.Cli.dll");
        var nodes = FreePorts.Take(3 * Members).Chunk(3).ToList();
        var members = string.Join(',', nodes.Select(static (ports, node) => $"n{node + 1}=127.0.0.1:{ports[0]}"));
        foreach (var ports in nodes)
        {
            string[] arguments =
            [
                program, "serve", "--data", Path.Combine(processes.Folder, $"{ports[0]}"), "--members", members,
                "--peer-port", $"{ports[0]}", "--http-port", $"{ports[1]}", "--etcd-port", $"{ports[2]}",
            ];
            processes.Start(new ProcessLauncher("dotnet", arguments));
        }

        return [.. nodes.Select(static ports => new Uri($"http://127.0.0.1:{ports[2]}"))];
    }
}
