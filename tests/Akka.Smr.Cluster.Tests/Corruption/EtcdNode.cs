using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;

namespace Akka.Smr.Cluster.Tests.Corruption;

/// <summary>A member of a real etcd cluster, with its own folder and loopback ports.</summary>
internal sealed class EtcdNode : IAsyncDisposable
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(2) };

    private readonly int[] _ports = FreePorts.Take(2);
    private ChildProcess? _process;

    public string Folder { get; } = Directory.CreateTempSubdirectory("smr-etcd-").FullName;

    public bool HasExited => _process!.HasExited;

    public IEnumerable<string> Output => _process!.Output;

    private string Name => $"n{_ports[0]}";

    private string ClientUrl => $"http://127.0.0.1:{_ports[0]}";

    private string PeerUrl => $"http://127.0.0.1:{_ports[1]}";

    public void Start(EtcdNode[] cluster, string[] options)
    {
        string[] arguments =
        [
            "--name", Name, "--data-dir", Folder, "--listen-client-urls", ClientUrl, "--advertise-client-urls", ClientUrl,
            "--listen-peer-urls", PeerUrl, "--initial-advertise-peer-urls", PeerUrl,
            "--initial-cluster", string.Join(',', cluster.Select(static node => $"{node.Name}={node.PeerUrl}")), .. options,
        ];
        _process = new ProcessLauncher(Programs.Etcd!, arguments).Start();
    }

    public async Task<bool> IsLeader() =>
        await Call("maintenance/status", new { }) is { } status && (string?)status["leader"] == (string?)status["header"]!["member_id"];

    public Task Put(string key, string value) => Polling.Until(
        $"etcd stores {key}",
        () => Call("kv/put", new { key = Encoding.ASCII.GetBytes(key), value = Encoding.ASCII.GetBytes(value) }),
        static answer => answer is not null);

    /// <summary>Makes etcd write its applied changes to the database file, which it does before it computes a hash.</summary>
    public Task CommitDatabase() =>
        Polling.Until("etcd hashes its database", () => Call("maintenance/hash", new { }), static answer => answer is not null);

    /// <summary>Reads linearizably. Returns an empty text for a missing key, and null for a failure.</summary>
    public async Task<string?> Get(string key) => await Call("kv/range", new { key = Encoding.ASCII.GetBytes(key) }) is { } answer
        ? Encoding.ASCII.GetString(Convert.FromBase64String((string?)answer["kvs"]?[0]?["value"] ?? ""))
        : null;

    public async Task Kill()
    {
        if (_process is not null)
            await _process.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Kill();
        Directory.Delete(Folder, recursive: true);
    }

    private async Task<JsonNode?> Call(string method, object request)
    {
        try
        {
            using var response = await Http.PostAsJsonAsync($"{ClientUrl}/v3/{method}", request);
            return response.IsSuccessStatusCode ? await response.Content.ReadFromJsonAsync<JsonNode>() : null;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or OperationCanceledException)
        {
            return null;
        }
    }
}
