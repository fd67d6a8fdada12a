using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Output;
using Akka.Smr.Hosting.Dashboard;

namespace Akka.Smr.Cli.Http;

/// <summary>A client of one node's HTTP API. It throws every failure as a <see cref="CommandException"/>.</summary>
internal sealed class NodeApi : IDisposable
{
    private readonly HttpClient _http;
    private readonly NodeUrls _urls;
    private readonly CancellationToken _cancellation;
    private readonly TimeSpan _timeout;

    public NodeApi(NodeUrls urls, string token, SslClientAuthenticationOptions tls, TimeSpan timeout, CancellationToken cancellation)
    {
        // A redirect leads to a sign-in page or another address. It would drop the token and turn a POST into a GET.
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, ConnectTimeout = TimeSpan.FromSeconds(10), SslOptions = tls };
        _http = new HttpClient(handler) { Timeout = timeout };
        if (token.Length > 0)
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        (_urls, _timeout, _cancellation) = (urls, timeout, cancellation);
    }

    public async Task<JsonNode> Get(string route) => await GetIfServed(route) ?? throw NotServed(route);

    /// <summary>Returns null if the node does not have the route.</summary>
    public async Task<JsonNode?> GetIfServed(string route)
    {
        using var response = await Send(new HttpRequestMessage(HttpMethod.Get, route), HttpCompletionOption.ResponseContentRead);
        return response is null ? null : await Read(response);
    }

    /// <summary>Returns a body of a limited size, or null if the node does not have it.</summary>
    public async Task<byte[]?> GetBytesIfServed(string route, int maxBytes)
    {
        using var response = await Send(new HttpRequestMessage(HttpMethod.Get, route), HttpCompletionOption.ResponseHeadersRead);
        if (response is null)
            return null;
        var (body, buffer) = (await response.Content.ReadAsStreamAsync(_cancellation), new byte[1 << 16]);
        using var read = new MemoryStream();
        while (read.Length <= maxBytes && await ReadBlock(body, buffer) is > 0 and var count)
            read.Write(buffer, 0, count);
        return read.Length <= maxBytes ? read.ToArray() : throw new InvalidDataException($"{route} has more than {maxBytes} bytes.");
    }

    /// <summary>Requests a change.</summary>
    public async Task<JsonNode> Post(Target target, string path, object? body = null)
    {
        using var response = await Send(await Change(target, path, body), HttpCompletionOption.ResponseContentRead);
        return await Read(response ?? throw NotServed(target.Route(path)));
    }

    /// <summary>Reads a response that consists of one JSON object per line.</summary>
    /// <param name="route">The route.</param>
    /// <param name="isEndless">True if the timeout does not limit the wait for the next line.</param>
    public IAsyncEnumerable<JsonNode> GetLines(string route, bool isEndless) =>
        Lines(new HttpRequestMessage(HttpMethod.Get, route), isEndless ? Timeout.InfiniteTimeSpan : _timeout, _cancellation);

    /// <summary>Requests a change whose response consists of one JSON object per line.</summary>
    public async Task<IAsyncEnumerable<JsonNode>> PostForLines(Target target, string path, object? body) =>
        Lines(await Change(target, path, body), Timeout.InfiniteTimeSpan, _cancellation);

    /// <summary>Copies a response to a stream, and reports the number of bytes so far.</summary>
    public async Task Download(string route, Stream destination, Action<long> report)
    {
        using var response = await Send(new HttpRequestMessage(HttpMethod.Get, route), HttpCompletionOption.ResponseHeadersRead)
            ?? throw NotServed(route);
        var body = await response.Content.ReadAsStreamAsync(_cancellation);
        var buffer = new byte[1 << 16];
        for (var total = 0L; await ReadBlock(body, buffer) is > 0 and var count; report(total += count))
            await destination.WriteAsync(buffer.AsMemory(0, count), _cancellation);
    }

    public void Dispose() => _http.Dispose();

    private static JsonObject? Parse(string text)
    {
        try
        {
            return JsonNode.Parse(text) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private async Task<int> ReadBlock(Stream body, byte[] buffer)
    {
        using var idle = CancellationTokenSource.CreateLinkedTokenSource(_cancellation);
        idle.CancelAfter(_timeout);
        try
        {
            return await body.ReadAsync(buffer, idle.Token);
        }
        catch (Exception failure) when (IsTransportFailure(failure))
        {
            throw new CommandException(
                ExitCode.Unavailable,
                $"The download from {_urls.Chosen} broke off: {ReasonOf(failure)} The node's log may give the cause. Try again.");
        }
    }

    private async IAsyncEnumerable<JsonNode> Lines(
        HttpRequestMessage request, TimeSpan idleTimeout, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var (route, isChange) = (request.RequestUri!.OriginalString, request.Method == HttpMethod.Post);
        using var response = await Send(request, HttpCompletionOption.ResponseHeadersRead) ?? throw NotServed(route);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(cancellation));
        while (await ReadLine(reader, idleTimeout, isChange) is { } text)
        {
            var line = Parse(text) ?? throw NotThisApi(response);
            yield return line.Text("error") is not { } error ? line : throw new CommandException(
                error == "unavailable" ? ExitCode.Unavailable : error == "unknown" ? ExitCode.Unknown : ExitCode.Refused,
                Remedies.InCommands(line.Text("detail") ?? error));
        }
    }

    private async Task<string?> ReadLine(StreamReader reader, TimeSpan idleTimeout, bool isChange)
    {
        using var idle = CancellationTokenSource.CreateLinkedTokenSource(_cancellation);
        idle.CancelAfter(idleTimeout);
        try
        {
            return await reader.ReadLineAsync(idle.Token);
        }
        catch (Exception failure) when (IsTransportFailure(failure))
        {
            throw Lost(failure, isChange);
        }
    }

    /// <summary>Creates a POST request with the antiforgery token. The handler keeps the cookie that belongs to the token.</summary>
    private async Task<HttpRequestMessage> Change(Target target, string path, object? body)
    {
        var token = await Get(target.Route("token"));
        var request = new HttpRequestMessage(HttpMethod.Post, target.Route(path))
        {
            Content = new StringContent(Printer.Compact(body ?? new JsonObject()), Encoding.UTF8, "application/json"),
        };
        request.Headers.Add(token.Text("header") ?? throw NotServed(target.Route("token")), token.Text("token"));
        return request;
    }

    /// <summary>Returns a successful response, or null if the node does not have the route.</summary>
    private async Task<HttpResponseMessage?> Send(HttpRequestMessage request, HttpCompletionOption completion)
    {
        var isChange = request.Method == HttpMethod.Post;
        try
        {
            request.RequestUri = new Uri(await _urls.Choose(_http, _cancellation), request.RequestUri!);
            var response = await _http.SendAsync(request, completion, _cancellation);
            if (response.IsSuccessStatusCode)
                return response;
            using (response)
            {
                var body = Parse(await response.Content.ReadAsStringAsync(_cancellation));
                var detail = body?["error"] is JsonValue ? Remedies.InCommands($"{body["detail"] ?? body["error"]}") : null;
                return response.StatusCode == HttpStatusCode.NotFound && detail is null ? null : throw Failure(response, detail, isChange);
            }
        }
        catch (HttpRequestException failure) when (failure.HttpRequestError
            is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError)
        {
            var remedy = failure.HttpRequestError == HttpRequestError.SecureConnectionError
                ? "Check the URL, --ca-file and --cert-file."
                : "Check the URL, or use another node.";
            throw new CommandException(ExitCode.Unavailable, $"Cannot reach {_urls.Chosen}: {ReasonOf(failure)} {remedy}");
        }
        catch (Exception failure) when (IsTransportFailure(failure))
        {
            throw Lost(failure, isChange);
        }
        finally
        {
            request.Dispose();
        }
    }

    /// <summary>
    /// Interprets an error status. Without a detail, it comes from ASP.NET or a proxy, and the outcome of a change is open.
    /// </summary>
    private CommandException Failure(HttpResponseMessage response, string? detail, bool isChange)
    {
        var status = $"{_urls.Chosen} answers with status {(int)response.StatusCode} ({response.ReasonPhrase}).";
        return (int)response.StatusCode switch
        {
            401 => new(ExitCode.Denied, $"{detail ?? status} Pass the token in SMR_TOKEN, or with --token-file."),
            403 => new(ExitCode.Denied, detail ?? $"{status} Check that the token satisfies the application's authorization policy."),
            >= 300 and < 400 => new(
                ExitCode.Denied,
                $"{status} It redirects to {response.Headers.Location}. Use that URL, or pass a token if it is a sign-in page."),
            503 when detail is not null => new(ExitCode.Unavailable, detail),
            >= 500 when isChange => new(ExitCode.Unknown, $"{detail ?? status} The change may have been made: check with smr status."),
            >= 500 => new(ExitCode.Unavailable, detail ?? $"{status} The node's log may give the cause."),
            _ => new(ExitCode.Refused, detail ?? status),
        };
    }

    private async Task<JsonNode> Read(HttpResponseMessage response) =>
        Parse(await response.Content.ReadAsStringAsync(_cancellation)) ?? throw NotThisApi(response);

    // HttpClient does not wrap the SocketException of a connection that is reset as soon as it is established.
    private bool IsTransportFailure(Exception failure) =>
        failure is HttpRequestException or SocketException or IOException or OperationCanceledException
        && !_cancellation.IsCancellationRequested;

    public static string ReasonOf(Exception failure) =>
        failure is OperationCanceledException ? "it timed out." : $"{failure.GetBaseException().Message.TrimEnd('.')}.";

    private CommandException Lost(Exception failure, bool isChange) => new(
        isChange ? ExitCode.Unknown : ExitCode.Unavailable,
        $"The request to {_urls.Chosen} got no complete response: {ReasonOf(failure)} "
        + (isChange ? "The change may have been made: check with smr status." : "Try again, or use another node."));

    private CommandException NotThisApi(HttpResponseMessage response) => new(
        ExitCode.Refused,
        $"{response.RequestMessage?.RequestUri ?? _urls.Chosen} does not answer with JSON. The URL must end with the prefix that "
        + "the application passes to MapSmr, such as /smr.");

    private CommandException NotServed(string route) => new(
        ExitCode.Refused,
        $"{_urls.Chosen}{route.Split('?')[0]} does not exist. The URL must end with the prefix that the application passes to "
        + "MapSmr, such as /smr, and the node must not run an older version than this tool.");
}
