using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace TwoSites;

/// <summary>Keeps sending transfers over HTTP, and remembers when each was acknowledged. Thread-safe.</summary>
internal sealed class Customers(Layout layout) : IDisposable
{
    private const int Count = 4;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    // The six nodes share this machine, and need its processors while they start or change their roles.
    private static readonly TimeSpan PauseDuringRunbooks = TimeSpan.FromMilliseconds(750);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private volatile string _site = Layout.East;
    private volatile bool _isAwaited;
    private long _lastId;

    /// <summary>The site that receives the requests, as a load balancer would choose it.</summary>
    public string Site
    {
        get => _site;
        set => _site = value;
    }

    /// <summary>Every transfer that was sent, by its id.</summary>
    public ConcurrentDictionary<long, Transfer> Sent { get; } = new();

    /// <summary>The site that has acknowledged each transfer, and the time of the answer.</summary>
    public ConcurrentDictionary<long, (string Site, DateTimeOffset At)> Acknowledged { get; } = new();

    /// <summary>Sends transfers until the token is canceled.</summary>
    public Task Run(CancellationToken cancellationToken) => Task.WhenAll(Enumerable.Range(0, Count).Select(async _ =>
    {
        while (true)
        {
            await Send(Interlocked.Increment(ref _lastId), cancellationToken);
            await Task.Delay(_isAwaited ? Pause : PauseDuringRunbooks, cancellationToken);
        }
    }));

    /// <summary>Waits until a number of further transfers is acknowledged.</summary>
    public async Task Await(int transfers, CancellationToken cancellationToken)
    {
        _isAwaited = true;
        for (var goal = Acknowledged.Count + transfers; Acknowledged.Count < goal;)
            await Task.Delay(Pause, cancellationToken);
        _isAwaited = false;
    }

    /// <summary>Returns all accounts as of one moment.</summary>
    public async Task<Statement[]> ReadAccounts(CancellationToken cancellationToken)
    {
        var (response, _) = await Request(url => _http.GetAsync($"{url}/accounts", cancellationToken), cancellationToken);
        using (response)
            return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Statement[]>(cancellationToken))!;
    }

    public void Dispose() => _http.Dispose();

    private async Task Send(long id, CancellationToken cancellationToken)
    {
        var from = Random.Shared.Next(Bank.Accounts);
        var to = (from + Random.Shared.Next(1, Bank.Accounts)) % Bank.Accounts;
        var transfer = Sent[id] = new Transfer(from, to, Random.Shared.Next(1, 100));
        var (response, site) = await Request(
            url => _http.PutAsJsonAsync($"{url}/transfers/{id}", transfer, cancellationToken), cancellationToken);
        using (response)
        {
            if (response.IsSuccessStatusCode)
                Acknowledged[id] = (site, DateTimeOffset.UtcNow);
        }
    }

    /// <summary>Repeats a request through the nodes of the current site until one has a result.</summary>
    private async Task<(HttpResponseMessage Response, string Site)> Request(
        Func<string, Task<HttpResponseMessage>> send, CancellationToken cancellationToken)
    {
        while (true)
        {
            var site = Site;
            try
            {
                var response = await send(layout.UrlOf(Random.Shared.GetItems(Layout.NodesOf(site), 1)[0]));
                if (response.StatusCode < HttpStatusCode.InternalServerError)
                    return (response, site);
                response.Dispose();
            }
            catch (Exception failure) when (failure is HttpRequestException or SocketException)
            {
                // The node is down.
            }

            await Task.Delay(RetryDelay, cancellationToken);
        }
    }
}
