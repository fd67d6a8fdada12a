using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;

namespace Akka.Smr.Deployment.Tests;

/// <summary>A node of the application, with an address and a folder that outlast a restart of its process, but not the pod.</summary>
internal sealed class Pod(string name, string folder) : IDisposable
{
    public const string Token = "a-token-for-the-tests";

    private readonly int[] _ports = FreePorts.Take(2);
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromMinutes(1) };
    private ChildProcess? _process;
    private int _calls;

    public string Name => name;

    public string Folder => folder;

    public string Url => $"http://127.0.0.1:{_ports[0]}";

    public int RemotingPort => _ports[1];

    public int ManagementPort { get; private set; }

    public ChildProcess Process => _process ?? throw new InvalidOperationException($"{name} has not been started.");

    /// <summary>True while a caller has reserved the pod.</summary>
    public bool HasCalls => Volatile.Read(ref _calls) > 0;

    /// <summary>Returns the path of a program that was built in the tests' configuration.</summary>
    public static string Built(string folder, string project) =>
        Repository.PathOf($"{folder}/{project}/bin/{new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name}/net11.0/{project}.dll");

    /// <summary>Ceen.Httpd binds without SO_REUSEADDR, so it cannot use a port that an earlier process has left in TIME_WAIT.</summary>
    public void TakeManagementPort()
    {
        ManagementPort = FreePorts.Take(1)[0];
        try
        {
            using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.IP);
            probe.Bind(new IPEndPoint(IPAddress.Loopback, ManagementPort));
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            TakeManagementPort();
        }
    }

    public void Start(IReadOnlyDictionary<string, string?> variables, Action<string> log)
    {
        _process?.Dispose();
        var program = Built("tests/Applications", "Kiosk");
        var launcher = new ProcessLauncher("dotnet", program, "--urls", Url, "--Logging:LogLevel:Default", "None")
        {
            Folder = Directory.CreateDirectory(folder).FullName,
            IsShortRun = true,
            OnLine = (_, line) => log($"{name} {line.Text}"),
            Environment = { ["POD_IP"] = "127.0.0.1", ["REMOTING_PORT"] = $"{RemotingPort}", ["SMR_TOKEN"] = Token },
        };
        foreach (var (variable, value) in variables)
            launcher.Environment[variable] = value;
        _process = launcher.Start();
    }

    public void Reserve() => Interlocked.Increment(ref _calls);

    public void Release() => Interlocked.Decrement(ref _calls);

    /// <summary>Sends a request. The status is null if no response has arrived.</summary>
    public async Task<(HttpStatusCode? Status, string Body)> Send(HttpMethod method, string path)
    {
        try
        {
            using var request = new HttpRequestMessage(method, $"{Url}/{path}") { Headers = { Authorization = new("Bearer", Token) } };
            using var response = await _http.SendAsync(request);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException)
        {
            return (null, failure.Message);
        }
    }

    /// <summary>Calls a route that returns a count. The value is null if the call has failed.</summary>
    public async Task<(int? Value, string Response)> Count(HttpMethod method, string path)
    {
        var (status, body) = await Send(method, path);
        var response = string.Create(CultureInfo.InvariantCulture, $"{method} {path} on {name}: {status} {body}");
        return (status == HttpStatusCode.OK ? (int?)JsonNode.Parse(body)!["value"] : null, response);
    }

    public async Task<bool> IsReady() => (await Send(HttpMethod.Get, "healthz/ready")).Status == HttpStatusCode.OK;

    /// <summary>Returns the results of all health checks, with their texts.</summary>
    public async Task<string> Checks() => (await Send(HttpMethod.Get, "checks")).Body;

    public void Dispose()
    {
        _process?.Dispose();
        _http.Dispose();
    }
}
