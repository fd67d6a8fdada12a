using System.Net.Sockets;
using System.Text.Json;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>A node of the example store: its addresses and folder, its process if it is running, and its HTTP API.</summary>
internal sealed class StoreNode(string name, int httpPort, int akkaPort, string folder) : IAsyncDisposable
{
    /// <summary>The example responds within five seconds. The timeout adds a margin for busy machines.</summary>
    private static readonly HttpClient Http = new(
        new SocketsHttpHandler { ConnectTimeout = TimeSpan.FromSeconds(2) })
    { Timeout = TimeSpan.FromSeconds(12) };

    private readonly Lock _restartGate = new();
    private Func<ChildProcess>? _start;
    private ChildProcess? _process;

    public string Name => name;

    public string Folder => folder;

    public string Akka => $"127.0.0.1:{akkaPort}";

    public string Url => $"http://127.0.0.1:{httpPort}";

    /// <summary>The heap limit for the next start, as .NET would set it in a container, or null for no limit.</summary>
    public long? HeapBytes { get; set; }

    /// <summary>The program for the next start.</summary>
    public FileInfo Program { get; set; } = StoreProcess.CurrentBuild;

    /// <summary>
    /// The output that marks a tolerated exit. After such an exit the node is restarted, as a process supervisor would do.
    /// </summary>
    public string? ToleratedExitMessage { get; set; }

    public ChildProcess Process
    {
        get
        {
            RestartAfterToleratedExit();
            return _process ?? throw new InvalidOperationException($"{name} was not started.");
        }
    }

    public void Start(string peers, params IEnumerable<string> extraOptions)
    {
        _start = () => StoreProcess.Start(
            Program,
            HeapBytes,
        [
            "--node", name, "--http", $"127.0.0.1:{httpPort}", "--akka", Akka, "--data", folder, "--peers", peers, .. extraOptions,
        ]);
        _process = _start();
    }

    /// <summary>Deletes the node's data folder.</summary>
    public void Wipe() => Directory.Delete(folder, recursive: true);

    /// <summary>Returns the node's own view of the group, or null if it does not respond.</summary>
    public async Task<Status?> Status()
    {
        try
        {
            return await Http.GetFromJsonAsync<Status>($"{Url}/v1/status", StoreResponse.Json);
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or OperationCanceledException)
        {
            return null;
        }
    }

    public async Task<Digest?> Digest()
    {
        try
        {
            return await Http.GetFromJsonAsync<Digest>($"{Url}/v1/digest", StoreResponse.Json);
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or OperationCanceledException)
        {
            return null;
        }
    }

    public Task<StoreResponse> Command(object command) => Post("/v1/cmd", JsonSerializer.Serialize(command));

    public Task<StoreResponse> CommandWithKey(object command, string key) => Send(new HttpRequestMessage(HttpMethod.Post, Url + "/v1/cmd")
    {
        Content = new StringContent(JsonSerializer.Serialize(command)),
        Headers = { { "Idempotency-Key", key } },
    });

    public Task<StoreResponse> Post(string path, string body) =>
        Send(new HttpRequestMessage(HttpMethod.Post, Url + path) { Content = new StringContent(body) });

    /// <summary>Sends the path verbatim. By default the HTTP client would remove dot segments.</summary>
    public Task<StoreResponse> Get(string path) =>
        Send(new HttpRequestMessage(
            HttpMethod.Get, new Uri(Url + path, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true })));

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
            await _process.DisposeAsync();
        _process = null;
    }

    private void RestartAfterToleratedExit()
    {
        // Concurrent clients would otherwise start two processes on one folder.
        using var alone = _restartGate.EnterScope();
        if (_process is { HasExited: true } ended && ToleratedExitMessage is { } words
            && ended.Output.Any(line => line.Contains(words, StringComparison.Ordinal)))
            _process = _start!();
    }

    /// <summary>Sends a request. If there is no response, the result indicates whether the request may have been sent.</summary>
    private async Task<StoreResponse> Send(HttpRequestMessage request)
    {
        RestartAfterToleratedExit();
        try
        {
            using (request)
            using (var response = await Http.SendAsync(request))
                return new StoreResponse(
                    response.StatusCode, await response.Content.ReadAsStringAsync())
                { RetryAfter = response.Headers.RetryAfter?.Delta };
        }
        catch (HttpRequestException failure)
            when (failure.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError)
        {
            return StoreResponse.NotSent;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or OperationCanceledException)
        {
            return StoreResponse.Lost;
        }
    }
}
