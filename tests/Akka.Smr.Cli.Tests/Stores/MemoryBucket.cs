using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Net.Http.Headers;

namespace Akka.Smr.Cli.Tests.Stores;

/// <summary>An S3 bucket on loopback that can delay and refuse requests.</summary>
internal sealed class MemoryBucket : IAsyncDisposable
{
    private const int PageKeys = 1000;

    private readonly WebApplication _server;

    public MemoryBucket()
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        Environment.SetEnvironmentVariable("AWS_SHARED_CREDENTIALS_FILE", Path.Combine(AppContext.BaseDirectory, "absent"));
        Environment.SetEnvironmentVariable("AWS_CONFIG_FILE", Path.Combine(AppContext.BaseDirectory, "absent"));
        Environment.SetEnvironmentVariable("AWS_PROFILE", null);
        Environment.SetEnvironmentVariable("AWS_SESSION_TOKEN", null);
        Environment.SetEnvironmentVariable("AWS_REGION", "us-east-1");
        Environment.SetEnvironmentVariable("AWS_ACCESS_KEY_ID", "dummy");
        Environment.SetEnvironmentVariable("AWS_SECRET_ACCESS_KEY", "dummy");
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _server = builder.Build();
        _server.Map("/memory/{**key}", Serve);
    }

    public ConcurrentDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>The parts of the last upload.</summary>
    public ConcurrentQueue<byte[]> Parts { get; } = new();

    /// <summary>Is awaited before each request, with its key.</summary>
    public Func<string, Task> Delay { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Returns the error for a request and its key, or null.</summary>
    public Func<HttpRequest, string, (int Status, string Code)?> Refuse { get; set; } = static (_, _) => null;

    public Task Start() => _server.StartAsync();

    public string Url(string path = "") => $"s3://memory/{path}?region=us-east-1&endpoint={_server.Urls.Single()}";

    public List<string> Keys(string suffix) =>
        [.. Objects.Keys.Where(key => key.EndsWith(suffix, StringComparison.Ordinal)).Order(StringComparer.Ordinal)];

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private static IResult Xml(string root, string content, int status = 200) =>
        Results.Text($"<{root}>{content}</{root}>", "application/xml", statusCode: status);

    private static IResult Error(int status, string code) => Xml("Error", $"<Code>{code}</Code><Message>Refused</Message>", status);

    private async Task Serve(HttpContext http)
    {
        var (request, key) = (http.Request, $"{http.Request.RouteValues["key"]}");
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body);
        await Delay(key);
        var result = Refuse(request, key) is var (status, code) ? Error(status, code) : Answer(request, key, body.ToArray());
        await result.ExecuteAsync(http);
    }

    private IResult Answer(HttpRequest request, string key, byte[] body)
    {
        switch (request.Method)
        {
            case "GET" when request.Query.ContainsKey("uploads"):
                return Xml("ListMultipartUploadsResult", "");
            case "GET" when key.Length == 0:
                return List($"{request.Query["prefix"]}", $"{request.Query["continuation-token"]}");
            case "GET":
                return Objects.TryGetValue(key, out var bytes)
                    ? Results.Bytes(bytes, enableRangeProcessing: true, entityTag: new EntityTagHeaderValue($"\"{bytes.GetHashCode()}-1\""))
                    : Error(404, "NoSuchKey");
            case "DELETE":
                Objects.TryRemove(key, out _);
                return Results.NoContent();
            case "POST" when request.Query.ContainsKey("uploads"):
                Parts.Clear();
                return Xml("InitiateMultipartUploadResult", "<UploadId>1</UploadId>");
            case "PUT" when request.Query.ContainsKey("partNumber"):
                Parts.Enqueue(body);
                request.HttpContext.Response.Headers.ETag = $"\"part-{Parts.Count}\"";
                return Results.Ok();
            case var _ when request.Headers.IfNoneMatch == "*" && Objects.ContainsKey(key):
                return Error(412, "PreconditionFailed");
            case "POST":
                Objects[key] = [.. Parts.SelectMany(static part => part)];
                return Xml("CompleteMultipartUploadResult", $"<Key>{key}</Key>");
            default:
                Objects[key] = body;
                return Results.Ok();
        }
    }

    private IResult List(string prefix, string after)
    {
        var keys = Keys("").FindAll(key => key.StartsWith(prefix, StringComparison.Ordinal) && !key.AsSpan(prefix.Length).Contains('/')
            && string.CompareOrdinal(key, after) > 0);
        var more = keys.Count > PageKeys
            ? $"<IsTruncated>true</IsTruncated><NextContinuationToken>{keys[PageKeys - 1]}</NextContinuationToken>"
            : "";
        var items = keys.Take(PageKeys).Select(static key => $"<Contents><Key>{key}</Key></Contents>");
        return Xml("ListBucketResult", more + string.Concat(items));
    }
}
