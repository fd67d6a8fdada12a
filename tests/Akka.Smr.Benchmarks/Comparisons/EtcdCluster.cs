using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Comparisons;

/// <summary>
/// Three etcd processes on loopback, started as its documentation describes and with its defaults: a write is acknowledged once a majority
/// has flushed it.
/// </summary>
internal sealed class EtcdCluster : IRival
{
    private const string Program = "etcd";
    private const int Nodes = 3;
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);

    private readonly Processes _processes;
    private readonly Uri[] _peers;

    private EtcdCluster(Processes processes, IReadOnlyList<Uri> all) =>
        (_processes, Endpoints, _peers) = (processes, [.. all.Take(Nodes)], [.. all.Skip(Nodes)]);

    /// <summary>The client endpoints.</summary>
    public IReadOnlyList<Uri> Endpoints { get; }

    public string What => RowNames.EtcdWrites;

    public static async Task<EtcdCluster> Start(string parentFolder)
    {
        if (Programs.Find(Program) is null)
            throw new FileNotFoundException("there is no program `etcd` on the path");
        var cluster = new EtcdCluster(new Processes(parentFolder), [.. FreePorts.Take(2 * Nodes).Select(At)]);
        try
        {
            for (var node = 0; node < Nodes; node++)
                cluster.StartNode(node);
            await cluster.WaitUntilItServes();

            // Its clients run in this process, and must be compiled too.
            await cluster.Write(new Measurement(TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(1)), new Workload(Target.Group, 16));
            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    public Task<Row> Write(Measurement measurement, Workload workload) => EtcdLoad.Measure(this, What, workload, measurement);

    public void Dispose() => _processes.Dispose();

    private void StartNode(int node)
    {
        var (client, peer) = (Shown(Endpoints[node]), Shown(_peers[node]));
        var folder = Path.Combine(_processes.Folder, NameOf(node));
        Directory.CreateDirectory(folder);
        string[] words =
        [
            "--name", NameOf(node), "--data-dir", folder, "--log-level", "error",
            "--listen-client-urls", client, "--advertise-client-urls", client,
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
            "--initial-cluster", string.Join(',', _peers.Select((each, at) => $"{NameOf(at)}={Shown(each)}")),
        ];
        _processes.Start(new ProcessLauncher(Program, words));
    }

    private async Task WaitUntilItServes()
    {
        using var timeout = new CancellationTokenSource(StartTimeout);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        using var client = new EtcdClient(Endpoints[0]);
        while (await timer.WaitForNextTickAsync(timeout.Token))
        {
            try
            {
                await client.Put(EtcdClient.Putting("ready", [1]));
                return;
            }
            catch (HttpRequestException)
            {
                // The cluster is not serving yet.
            }
        }
    }

    private static Uri At(int port) => new(string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}"));

    private static string Shown(Uri address) => address.ToString().TrimEnd('/');

    private static string NameOf(int node) => string.Create(CultureInfo.InvariantCulture, $"e{node + 1}");
}
