using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Akka.Smr.Cli.Server;
using Bank.Depot;
using Xunit;

namespace Akka.Smr.Cli.Tests.Access;

/// <summary>Tries every route and every port of a server with the credentials of the others, and exceeds its limits on HTTP.</summary>
[Trait("Category", "Slow")]
[Collection(TestCollections.IdleProcesses)]
public sealed class ServerWalkTests(SecuredServer server) : IClassFixture<SecuredServer>
{
    private static readonly string[] WithoutToken = ["/healthz/live", "/healthz/ready", "/healthz/primary"];

    [Theory]
    [InlineData(null, null)]
    [InlineData(null, "etcd")]
    [InlineData(null, "kafka")]
    [InlineData(null, "peer")]
    [InlineData("the-token-of-a-customer", null)]
    [InlineData(Shop.ReadOnlyToken, null)]
    public async Task Only_the_probes_need_no_token_and_the_read_only_one_opens_only_the_status_and_metrics(string? token, string? clientOf)
    {
        // This copy is never started. It also has the routes of regions and projections, whose package only the tests reference.
        await using var copy = ServerHost.Build(server.Settings, logsJson: false);
        var routes = MappedRoute.In(copy)
            .FindAll(static route => !route.Pattern.Contains("{region}") && !route.Pattern.Contains("/projections"));
        Assert.Contains(new("GET", "/metrics"), routes);
        Assert.Contains(new("GET", "/smr/{group}/topics/records"), routes);
        using var http = server.Http(token, clientOf);

        // The root only redirects to the dashboard.
        foreach (var route in routes.Where(static route => route.Pattern != "/"))
        {
            using var request = route.Request(server.Url, "coordination");
            using var response = await http.SendAsync(request);

            var isForReaders = route.IsStatus || route.Pattern == "/metrics";
            var isOpen = WithoutToken.Contains(route.Pattern) || (token == Shop.ReadOnlyToken && isForReaders);
            Assert.True(MappedRoute.IsDenial(response.StatusCode) != isOpen, $"{route} answers {response.StatusCode}.");
            if (WithoutToken.Contains(route.Pattern))
                Assert.Matches(@"^\w*$", await response.Content.ReadAsStringAsync());
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData("peer")]
    [InlineData("etcd")]
    [InlineData("kafka")]
    public async Task Each_port_answers_only_a_certificate_of_its_own_authority(string? clientOf)
    {
        List<string> answering = [];

        foreach (var (option, port) in server.Settings.Ports)
        {
            var (name, request, answer) = option switch
            {
                "--peer-port" => ("peer", Associate(), "smr"),
                "--http-port" => ("http", Http("GET /smr/groups", ""), "200 OK"),
                "--etcd-port" => ("etcd", Http("POST /v3/kv/range", """{"key":"YQ=="}"""), "200 OK"),

                // ApiVersions, with a correlation id that the response repeats.
                "--kafka-port" => ("kafka", [0, 0, 0, 10, 0, 18, 0, 0, .. "PING"u8, 255, 255], "PING"),
                _ => throw new InvalidOperationException($"Add a request for {option} to this test."),
            };
            if (await Answers(port, clientOf, request, answer))
                answering.Add(name);
        }

        Assert.Equal(clientOf is null ? [] : [clientOf], answering);

        static byte[] Http(string line, string body) => Encoding.ASCII.GetBytes(
            $"{line} HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}");
    }

    [Fact]
    public async Task Bodies_that_together_exceed_the_heap_are_refused_with_their_limit()
    {
        using var http = server.Http(DepotApp.Token);
        var body = new { to = new string('x', 20 << 20) };
        var records = new { topic = "none", records = Enumerable.Repeat(new { value = "" }, 100_001) };

        var responses = await Task.WhenAll(Enumerable.Range(0, 12)
            .Select(_ => http.PostAsJsonAsync($"{server.Url}/smr/coordination/admin/transfer", body)));

        foreach (var response in responses)
            await AssertRefusal(response, HttpStatusCode.RequestEntityTooLarge, "the limit of this route is 1 MiB");
        await AssertRefusal(
            await http.PostAsJsonAsync($"{server.Url}/smr/topics/admin/topics/produce", records),
            HttpStatusCode.RequestEntityTooLarge, "the limit is 100000");
        (await server.Run("status --wait")).Expect(ExitCode.Success);
    }

    [Fact]
    public async Task Stream_beyond_the_limit_is_refused_until_a_reader_disconnects()
    {
        (await server.Run("topics create mails")).Expect(ExitCode.Success);
        using var http = server.Http(DepotApp.Token);
        List<HttpResponseMessage> streams = [];

        while (streams.Count < 256)
            streams.Add((await Follow()).EnsureSuccessStatusCode());

        await AssertRefusal(await Follow(), HttpStatusCode.ServiceUnavailable, "limit of 256 streams");
        (await server.Run("topics consume mails")).Expect(ExitCode.Unavailable, "limit of 256 streams");
        (await server.Run("status --wait")).Expect(ExitCode.Success);
        streams.ForEach(static stream => stream.Dispose());
        await Polling.Until("a free place", () => server.Run("topics consume mails"), static run => run.Code == ExitCode.Success);

        Task<HttpResponseMessage> Follow() =>
            http.GetAsync($"{server.Url}/smr/topics/topics/records?topic=mails&follow=true", HttpCompletionOption.ResponseHeadersRead);
    }

    private static async Task AssertRefusal(HttpResponseMessage response, HttpStatusCode status, string words)
    {
        Assert.Equal(status, response.StatusCode);
        Assert.Contains(words, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    /// <summary>Returns the first frame of Akka.Remote's handshake. A node answers it with its own address.</summary>
    private static byte[] Associate()
    {
        byte[] address = [.. Field(1, [.. "app"u8]), .. Field(2, [.. "127.0.0.1"u8]), 3 << 3, 1, .. Field(4, [.. "akka.ssl.tcp"u8])];
        byte[] handshake = [.. Field(1, address), (2 << 3) | 1, .. BitConverter.GetBytes(7L)];
        var message = Field(2, [1 << 3, 1, .. Field(2, handshake)]);
        return [(byte)message.Length, 0, 0, 0, .. message];

        static byte[] Field(int number, byte[] value) => [(byte)((number << 3) | 2), (byte)value.Length, .. value];
    }

    /// <summary>Returns true if a port sends the expected text, and false if it closes the connection before that.</summary>
    private async Task<bool> Answers(int port, string? clientOf, byte[] request, string expected)
    {
        using var timeout = new CancellationTokenSource(Polling.DefaultTimeout);
        using var socket = new TcpClient();
        await socket.ConnectAsync(IPAddress.Loopback, port, timeout.Token);
        await using var stream = new SslStream(socket.GetStream());
        try
        {
            await stream.AuthenticateAsClientAsync(server.Tls(clientOf), timeout.Token);
            await stream.WriteAsync(request, timeout.Token);
            var (buffer, received) = (new byte[4096], "");
            while (!received.Contains(expected) && await stream.ReadAsync(buffer, timeout.Token) is > 0 and var count)
                received += Encoding.Latin1.GetString(buffer, 0, count);
            return received.Contains(expected);
        }
        catch (Exception refused) when (refused is IOException or AuthenticationException)
        {
            return false;
        }
    }
}
