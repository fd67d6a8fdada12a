using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests how the tool chooses a node, and its TLS options.</summary>
public sealed class ConnectionTests
{
    private const string Change = "snapshot accounts";

    private int _changes;

    [Fact]
    public async Task Node_that_is_down_is_skipped_but_a_change_is_sent_only_once()
    {
        var down = $"http://127.0.0.1:{FreePorts.Take(1)[0]}";
        await using var node = await Serve(StatusCodes.Status502BadGateway, static _ => { });

        (await new Tool($"{down},{down}").Run(Change)).Expect(ExitCode.Unavailable, "No node answers");
        (await new Tool($"{down}, {node.Urls.First()},{node.Urls.First()}").Run(Change)).Expect(ExitCode.Unknown, $"Skipped {down}");
        Assert.Equal(1, _changes);
    }

    [Fact]
    public async Task Node_without_a_leader_is_used_only_if_no_node_has_one()
    {
        await using var isolated = await Serve(StatusCodes.Status409Conflict, static _ => { }, isHealthy: false);
        await using var connected = await Serve(StatusCodes.Status200OK, static _ => { });
        var first = isolated.Urls.First();

        (await new Tool($"{first},{connected.Urls.First()}").Run(Change)).Expect(ExitCode.Success, $"Skipped {first}");
        (await new Tool($"{first},{first}").Run(Change)).Expect(ExitCode.Refused);
        Assert.Equal(2, _changes);
    }

    [Fact]
    public async Task Mutual_TLS_needs_the_right_authority_and_a_client_certificate()
    {
        using var files = new TestCertificateAuthority();
        using var others = new TestCertificateAuthority();
        using var certificate = X509Certificate2.CreateFromPemFile(files.PathOf("server.pem"), files.PathOf("server.key"));
        await using var node = await Serve(StatusCodes.Status200OK, listener => listener.UseHttps(new HttpsConnectionAdapterOptions
        {
            ServerCertificate = certificate,
            ClientCertificateMode = ClientCertificateMode.RequireCertificate,
            ClientCertificateValidation = static (client, _, _) => client.Subject == "CN=client",
        }));
        var smr = new Tool(node.Urls.First());
        string[] identity = ["--cert-file", files.PathOf("client.pem"), "--key-file", files.PathOf("client.key")];

        (await smr.Run(Change, ["--ca-file", others.Authority, .. identity])).Expect(ExitCode.Unavailable, "--ca-file");
        (await smr.Run(Change, "--ca-file", files.Authority)).Expect(ExitCode.Unavailable);
        (await smr.Run(Change, "--ca-file", files.PathOf("client.key"))).Expect(ExitCode.Usage, "no certificate");
        (await smr.Run(Change, ["--ca-file", files.Authority, .. identity])).Expect(ExitCode.Success);
    }

    private async Task<WebApplication> Serve(int statusOfChanges, Action<ListenOptions> configure, bool isHealthy = true)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Loopback, 0, configure));
        var app = builder.Build();
        app.MapGet("/groups", () => new { Groups = new[] { new { Name = "accounts", Healthy = isHealthy } } });
        app.MapGet("/{**rest}", static () => new { Header = "Smr-Change", Token = "yes" });
        app.MapPost("/{**rest}", () => Results.Json(new { Number = Interlocked.Increment(ref _changes) }, statusCode: statusOfChanges));
        await app.StartAsync();
        return app;
    }
}
