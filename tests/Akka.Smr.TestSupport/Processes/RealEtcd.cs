namespace Akka.Smr.TestSupport.Processes;

/// <summary>A real etcd process with its own folder and its own loopback ports.</summary>
public sealed class RealEtcd : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("smr-etcd-").FullName;
    private readonly ChildProcess _process;

    public RealEtcd()
    {
        var ports = FreePorts.Take(2);
        var clients = $"http://127.0.0.1:{ports[0]}";
        Address = new Uri(clients);
        var peers = $"http://127.0.0.1:{ports[1]}";
        string[] arguments =
        [
            "--name", "real", "--data-dir", _folder, "--log-level", "panic",
            "--listen-client-urls", clients, "--advertise-client-urls", clients,
            "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--initial-cluster", $"real={peers}",
        ];
        _process = new ProcessLauncher(Programs.Etcd!, arguments).Start();
    }

    public Uri Address { get; }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
