using System.Text.Json.Nodes;
using static Released.Support;

namespace Released;

/// <summary>A client of etcd's JSON gateway.</summary>
internal sealed class Etcd(int port, string? token = null)
{
    public const string Extension = "Akka.Smr.Coordination.Etcd.EtcdServerProvider, Akka.Smr.Coordination.Etcd";

    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Patience };

    /// <summary>A value that is larger than a frame of Akka.Remote.</summary>
    public static byte[] Large(int number) =>
        Bytes(string.Concat(UpTo(14_000).Select(line => $"{number}/{line % 251}".PadRight(100, '.'))));

    public async Task<Etcd> As(string user) =>
        new(port, (string?)(await Call("auth/authenticate", new { name = user, password = Keys.PasswordOf(user) }))["token"]);

    public Task<JsonNode> Put(string key, byte[] value) => Call("kv/put", new { key = Bytes(key), value });

    public async Task<byte[]> Get(string key) =>
        Convert.FromBase64String((string)(await Call("kv/range", new { key = Bytes(key) }))["kvs"]![0]!["value"]!);

    public async Task<JsonNode> Call(string path, object request) => JsonNode.Parse(await Post(path, request))!;

    /// <summary>Returns etcd's text for the refusal of a call, or "done".</summary>
    public static async Task<string> Outcome(Task call)
    {
        try
        {
            await call;
            return "done";
        }
        catch (InvalidOperationException refusal)
        {
            return refusal.Message;
        }
    }

    private async Task<string> Post(string path, object body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{port}/v3/{path}");
        request.Content = JsonContent.Create(body);
        if (token is not null)
            request.Headers.TryAddWithoutValidation("Authorization", token);
        using var response = await Http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? text : throw new InvalidOperationException((string?)JsonNode.Parse(text)!["message"]);
    }
}
