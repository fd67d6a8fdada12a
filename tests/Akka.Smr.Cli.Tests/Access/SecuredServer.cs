using System.Net;
using System.Net.Security;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Server;
using Akka.Smr.Cli.Tests.Server;
using Akka.Smr.Ledger.Verification;
using Bank.Depot;
using Xunit;

namespace Akka.Smr.Cli.Tests.Access;

/// <summary>A process of <c>smr serve</c> with all its ports, an authority for each, both tokens, and a heap of 256 MiB.</summary>
public sealed class SecuredServer : IAsyncLifetime
{
    private readonly int[] _ports = FreePorts.Take(4);
    private ChildProcess _process = null!;

    public Dictionary<string, TestCertificateAuthority> Authorities { get; } =
        new() { ["peer"] = new(), ["etcd"] = new(), ["kafka"] = new() };

    internal ServerSettings Settings { get; private set; } = null!;

    public string Url => Settings.UrlOf(Settings.HttpPort);

    public async Task InitializeAsync()
    {
        var files = Authorities["peer"];
        var key = SigningKey.Generate("n1");
        key.Save(files.PathOf("signer.key"));
        await File.WriteAllTextAsync(files.PathOf("policy"), $"origin example.com/books\nquorum 1\nsigner {key.PublicKey}\n");
        await File.WriteAllTextAsync(files.PathOf("node.conf"), $"""
            akka.smr.coordination.etcd.tls.client-authorities = {Authorities["etcd"].Quoted("authority.pem")}
            akka.smr.topics.kafka.tls.client-authorities = {Authorities["kafka"].Quoted("authority.pem")}
            """);
        Settings = new ServerSettings
        {
            Bind = IPAddress.Loopback,
            Host = "127.0.0.1",
            PeerPort = _ports[0],
            HttpPort = _ports[1],
            EtcdPort = _ports[2],
            KafkaPort = _ports[3],
            DataFolder = files.PathOf("data"),
            ConfigFile = files.PathOf("node.conf"),
            TlsFolder = files.WriteNodeFolder(),
            LedgerPolicy = files.PathOf("policy"),
            LedgerKeys = [files.PathOf("signer.key")],
            Token = DepotApp.Token,
            ReadOnlyToken = Shop.ReadOnlyToken,
        };
        _process = RunningProgram.Smr(
            ["serve", .. Settings.Ports.Select(static port => $"{port.Option}={port.Number}")],
            ("SMR_DATA", Settings.DataFolder), ("SMR_CONFIG", Settings.ConfigFile), ("SMR_TLS", Settings.TlsFolder),
            ("SMR_LEDGER_POLICY", Settings.LedgerPolicy), ("SMR_LEDGER_KEYS", Settings.LedgerKeys[0]), ("SMR_TOKEN", Settings.Token),
            ("SMR_READ_ONLY_TOKEN", Settings.ReadOnlyToken), ("DOTNET_GCHeapHardLimit", "10000000"));
        await _process.WaitForLine("Listening.");
        (await Run("status --wait --timeout 60")).Expect(ExitCode.Success);
    }

    /// <summary>Returns the TLS options of a client that trusts the server.</summary>
    /// <param name="clientOf">The port whose authority has issued the client's certificate; null for no certificate.</param>
    public SslClientAuthenticationOptions Tls(string? clientOf = null)
    {
        var options = ClientTls.Read(Authorities["peer"].Authority, null, null);
        options.TargetHost = Settings.Host;

        // A client would otherwise withhold a certificate of an authority that the server does not ask for.
        if (clientOf is not null && Authorities[clientOf].Client() is var certificate)
            options.LocalCertificateSelectionCallback = (_, _, _, _, _) => certificate;
        return options;
    }

    public HttpClient Http(string? token, string? clientOf = null) => new(new SocketsHttpHandler { SslOptions = Tls(clientOf) })
    {
        Timeout = Polling.DefaultTimeout,
        DefaultRequestHeaders = { Authorization = token is null ? null : new("Bearer", token) },
    };

    public async Task DisposeAsync()
    {
        await _process.DisposeAsync();
        foreach (var authority in Authorities.Values)
            authority.Dispose();
    }

    internal Task<Outcome> Run(string line) => new Tool($"{Url}/smr").Run($"{line} --ca-file", Authorities["peer"].Authority);
}
