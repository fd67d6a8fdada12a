using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Akka.Smr.Cli.Http;
using Bank.Depot;
using Xunit;

namespace Akka.Smr.Cli.Tests.Server;

/// <summary>Runs <c>smr dev</c> and <c>smr serve</c> as processes, with real clients.</summary>
[Trait("Category", "Slow")]
[Collection(TestCollections.Processes)]
public sealed class ServerProcessTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-serve-");

    [EtcdctlFact]
    [Trait("Category", "Long")]
    public async Task Etcdctl_and_wallets_keep_their_data_through_the_loss_of_each_leader()
    {
        var (peer, web, etcd, kafka) = (ThreePorts(), ThreePorts(), ThreePorts(), ThreePorts());
        using var dev = RunningProgram.Smr(
        [
            "dev", "--json", "--data", _folder.FullName, $"--peer-port={peer[0]}", $"--http-port={web[0]}", $"--etcd-port={etcd[0]}",
            $"--kafka-port={kafka[0]}",
        ]);
        await dev.WaitForLine("\"leads\"");
        using var wallets = RunningProgram.Start(
            "dotnet", [Tool.Built("examples", "Wallets"), "server"], ("PORTS", string.Join(' ', FreePorts.Take(1).Concat(peer))));
        await wallets.WaitForLine("Depositing");
        await Etcdctl("OK", etcd, "put", "shop", "open");

        foreach (var group in new[] { "coordination", "journal" })
        {
            dev.WriteLine($"kill {group}");
            var nodes = JsonNode.Parse(await dev.WaitForLine("\"leads\""))!.AsArray();
            var killed = Assert.Single(nodes, node => node!.Text("state") == "down");
            await Etcdctl("open", etcd, "get", "shop");
            dev.WriteLine($"start {killed!.Text("name")}");
            await dev.WaitForLine("\"leads\"");
        }

        wallets.WriteLine("");
        await wallets.WaitForLine("the sums match");
        await wallets.ExpectExit(0);
        using var http = new HttpClient { DefaultRequestHeaders = { Host = "rebound.invalid" } };
        Assert.Equal(HttpStatusCode.MisdirectedRequest, (await http.GetAsync($"http://127.0.0.1:{web[0]}/smr/backup")).StatusCode);
        dev.WriteLine("quit");
        await dev.ExpectExit(0);

        // A member that is no longer listed does not start as a proxy.
        using var unlisted = RunningProgram.Smr(
            ["serve", "--data", Path.Combine(_folder.FullName, "n2"), .. NodeOptions(FreePorts.Take(3))[2..]],
            ("SMR_MEMBERS", $"n1=127.0.0.1:{peer[0]}"));
        await unlisted.WaitForLine("belongs to the member n2");
        await unlisted.ExpectExit((int)ExitCode.Usage);
    }

    [EtcdctlFact]
    public async Task Servers_with_TLS_replicate_report_their_certificates_and_stop_on_SIGTERM()
    {
        using TestCertificateAuthority files = new(), clients = new();
        var settings = files.PathOf("node.conf");
        await File.WriteAllTextAsync(settings, $"akka.smr.coordination.etcd.tls.client-authorities = {clients.Quoted("authority.pem")}");
        var (tls, first, second) = (files.WriteNodeFolder(), FreePorts.Take(3), FreePorts.Take(3));
        using var n1 = Serve(first);
        using var n2 = Serve(second);
        await Task.WhenAll(n1.WaitForLine("Listening."), n2.WaitForLine("Listening."));
        var url = $"https://127.0.0.1:{first[1]}";

        (await new Tool($"{url}/smr").Run("status --wait --timeout 60 --ca-file", files.Authority)).Expect(ExitCode.Success, "orders");
        (await new Tool($"{url}/smr") { Token = null }.Run("status --ca-file", files.Authority)).Expect(ExitCode.Denied);
        string[] identity = ["--cacert", files.Authority, "--cert", clients.PathOf("client.pem"), "--key", clients.PathOf("client.key")];
        await Etcdctl("OK", [first[2]], [.. identity, "put", "shop", "open"]);
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = ClientTls.Read(files.Authority, null, null) });
        await Polling.Until("readiness", () => http.GetAsync($"{url}/healthz/ready"), static response => response.IsSuccessStatusCode);
        http.DefaultRequestHeaders.Authorization = new("Bearer", DepotApp.Token);
        var metrics = await http.GetStringAsync($"{url}/metrics");
        Assert.Contains("smr_requests_total", metrics, StringComparison.Ordinal);
        Assert.Equal(
            ["etcd 29", "http 29", "remoting 29"],
            Regex.Matches(metrics, """akka_certificate_remaining_seconds\{.*listener="(\w+)".*\} (\d+)""")
                .Select(static one => $"{one.Groups[1]} {long.Parse(one.Groups[2].Value, CultureInfo.InvariantCulture) / 86_400}").Order());

        n1.Terminate();
        await n1.ExpectExit(0);

        ChildProcess Serve(int[] ports) => RunningProgram.Smr(
            ["serve", "--journals", "orders", "--config", settings, .. NodeOptions(ports)],
            ("SMR_MEMBERS", $"n1=127.0.0.1:{first[0]},n2=127.0.0.1:{second[0]}"),
            ("SMR_TLS", tls),
            ("SMR_TOKEN", DepotApp.Token));
    }

    [Fact]
    public async Task Bad_value_in_the_file_ends_the_process_with_its_key()
    {
        var file = Path.Combine(_folder.FullName, "node.conf");
        await File.WriteAllTextAsync(file, "akka.smr.group.request-timeout = soon");

        using var node = RunningProgram.Smr(["serve", "--config", file, .. NodeOptions(FreePorts.Take(3))]);

        Assert.Contains("request-timeout", await node.WaitForLine("The server cannot start"), StringComparison.Ordinal);
        await node.ExpectExit((int)ExitCode.Usage);
    }

    [Fact]
    public async Task Empty_token_file_keeps_the_routes_closed_with_a_warning()
    {
        var (file, ports) = (Path.Combine(_folder.FullName, "token"), FreePorts.Take(3));
        await File.WriteAllTextAsync(file, "\n");

        using var node = RunningProgram.Smr(["serve", "--token-file", file, .. NodeOptions(ports)]);

        // The log has a thread of its own, so these lines come in either order.
        List<string> awaited = ["Listening.", "is empty, so no client can administer"];
        while (awaited.Count > 0 && await node.ReadLine() is var line)
            awaited.RemoveAll(words => line.Contains(words, StringComparison.Ordinal));
        using var http = new HttpClient();
        using var response = await http.GetAsync($"http://127.0.0.1:{ports[1]}/smr/backup");
        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
    }

    [Fact]
    public async Task Transport_that_would_ignore_the_authorities_ends_the_process()
    {
        using var files = new TestCertificateAuthority();
        var file = files.PathOf("node.conf");
        await File.WriteAllTextAsync(
            file, "akka.remote.dot-netty.tcp.transport-class = \"Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote\"");

        using var node = RunningProgram.Smr(
            ["serve", "--config", file, "--tls", files.WriteNodeFolder(), .. NodeOptions(ThreePorts())[..^1], "--etcd-port=off"]);

        await node.WaitForLine("has no effect with DotNetty");
        await node.ExpectExit((int)ExitCode.Usage);
    }

    [Fact]
    public async Task Authority_of_the_peers_for_a_client_port_ends_the_command()
    {
        using var files = new TestCertificateAuthority();
        var file = files.PathOf("node.conf");
        await File.WriteAllTextAsync(file, $"akka.smr.coordination.etcd.tls.client-authorities = {files.Quoted("authority.pem")}");

        var outcome = await new Tool().Run("serve", ["--config", file, "--tls", files.WriteNodeFolder(), .. NodeOptions(ThreePorts())]);

        outcome.Expect(ExitCode.Usage, "also opens the peer port");
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static int[] ThreePorts() => FreePorts.Take(3) is var ports && ports[2] == ports[0] + 2 ? ports : ThreePorts();

    private static async Task Etcdctl(string expected, int[] ports, params string[] arguments)
    {
        var endpoints = string.Join(',', ports.Select(static port => $"127.0.0.1:{port}"));
        using var client = RunningProgram.Start(
            "etcdctl", ["--endpoints", endpoints, "--dial-timeout=60s", "--command-timeout=60s", .. arguments], ("ETCDCTL_API", "3"));
        await client.WaitForLine(expected);
        await client.ExpectExit(0);
    }

    private string[] NodeOptions(int[] ports) =>
    [
        "--data", Path.Combine(_folder.FullName, $"{ports[0]}"),
        $"--peer-port={ports[0]}", $"--http-port={ports[1]}", $"--etcd-port={ports[2]}",
    ];

    private sealed class EtcdctlFactAttribute : FactAttribute
    {
        public EtcdctlFactAttribute() => Skip = Programs.Etcdctl is null ? "etcdctl is not on the PATH." : null;
    }
}
