using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Akka.Smr.Cli.Http;
using Bank.Depot;
using Xunit;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>
/// Runs the rendered chart as processes, in place of Helm's hooks, the StatefulSet controller and the kubelet. Arguments, variables,
/// volumes and probes come from the chart. As in Kubernetes, a pod keeps its name and its volume, and gets a new address at each start.
/// </summary>
internal sealed class Release : IDisposable
{
    private const string Service = "bank.shop.svc";
    private const string Domain = "bank-pods.shop.svc.cluster.local";

    private readonly Dictionary<string, string> _renewedTls;
    private readonly Dictionary<string, string> _etcdClients = TlsSecret.For("client");
    private readonly Dictionary<string, string> _ownSettings = [];
    private readonly ConcurrentDictionary<int, ChildProcess> _pods = [];
    private readonly int[] _ports = FreePorts.Take(3);
    private readonly Workbench _bench;
    private readonly Containers _containers;
    private readonly HttpClient _http;
    private readonly X509ChainPolicy _trust;
    private Dictionary<string, string> _tls;
    private string _values;
    private ILookup<string, JsonNode>? _objects;

    public Release(Workbench bench)
    {
        (_bench, _containers) = (bench, new Containers(bench));
        _values = $"ports.akka={_ports[0]},ports.http={_ports[1]},ports.etcd={_ports[2]}";
        (_tls, _renewedTls) = TlsSecret.WithRenewal(Service, $"*.{Domain}");
        _trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        _trust.CustomTrustStore.ImportFromPem(_tls["ca.crt"]);
        _http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = _trust } });
        _http.DefaultRequestHeaders.Host = Service;
    }

    /// <summary>True if the cluster gives its pods a zone label.</summary>
    public bool HasZones { get; set; }

    public int[] Running => [.. _pods.Keys.Order()];

    private JsonNode StatefulSet => _objects!["StatefulSet"].Single();

    private JsonNode Settings => _objects!["ConfigMap"].Single()["data"]!;

    private JsonNode Container => PodOf(StatefulSet).Items("containers").Single();

    private string Scheme => Container["readinessProbe"]!["httpGet"].Text("scheme")!.ToLowerInvariant();

    /// <summary>Does what <c>helm upgrade --install --reuse-values --wait</c> does.</summary>
    public async Task Apply(string values)
    {
        var next = await _bench.Render(_values += $",{values}");
        int[] outdated = [];
        if (_objects is not null)
        {
            Assert.Equal(0, await Containers.ExitCodeOf(Run(Service, PodOf(next["Job"].Single()), zone: "")));
            if (!JsonNode.DeepEquals(StatefulSet["spec"]!["template"], next["StatefulSet"].Single()["spec"]!["template"]))
                outdated = Running;
        }

        _objects = next;
        var wanted = Enumerable.Range(0, int.Parse(StatefulSet["spec"].Text("replicas")!, CultureInfo.InvariantCulture)).ToList();
        await Task.WhenAll(Running.Except(wanted).Select(Stop));
        await Task.WhenAll(wanted.Except(Running).Select(Start));
        foreach (var ordinal in outdated.Intersect(wanted).Reverse())
        {
            await Stop(ordinal);
            await Start(ordinal);
        }
    }

    /// <summary>Kills all pods at once, and starts them at new addresses.</summary>
    public async Task Reschedule()
    {
        await Task.WhenAll(_pods.Values.Select(static pod => pod.Kill()));
        await Task.WhenAll(Running.Select(Start));
    }

    /// <summary>Restarts a pod with an empty volume, and with a setting that stays. The task ends when the pod is ready.</summary>
    public async Task ReplaceDisk(int pod, string setting, Func<Task> readmit)
    {
        await Destroy(pod);
        _ownSettings[HostOf(pod)] = setting;
        await Task.WhenAll(Start(pod), readmit());
    }

    /// <summary>Deletes all pods with their volumes and their own settings, and installs the chart again.</summary>
    public async Task Reinstall(string values)
    {
        await Task.WhenAll(Running.Select(Destroy));
        _ownSettings.Clear();
        _objects = null;
        await Apply(values);
    }

    /// <summary>Replaces the secret with the authority's next one, and waits until the HTTPS ports of all pods use it.</summary>
    public async Task RenewAll()
    {
        _tls = _renewedTls;
        using var renewed = X509Certificate2.CreateFromPem(_tls["tls.crt"]);
        foreach (var (pod, file) in Running.SelectMany(_ => _tls, static (pod, file) => (pod, file)))
            _bench.Write($"{HostOf(pod)}/etc/smr/tls/..data/{file.Key}", file.Value);
        foreach (var pod in Running)
            await Polling.Until($"bank-{pod} has the renewed certificate", () => ThumbprintOf(pod), seen => seen == renewed.Thumbprint);
    }

    /// <summary>Runs the tool against the Service until it succeeds.</summary>
    public Task RunTool(string arguments)
    {
        string[] line = ["dotnet", Tool.Built("src", "Akka.Smr.Cli"), .. arguments.Split(' ')];
        Dictionary<string, string> variables = new()
        {
            ["SMR_URL"] = $"https://{Service}:{_ports[1]}/smr",
            ["SMR_TOKEN"] = DepotApp.Token,
            ["SMR_CA_FILE"] = $"{HostOf(0)}/etc/smr/tls/ca.crt",
        };
        return Polling.Until(
            $"smr {arguments}", () => Containers.ExitCodeOf(_containers.Start(Service, line, variables, [])), static code => code == 0);
    }

    /// <summary>Gives a running pod the files of another authority, and waits until its HTTPS port uses them.</summary>
    public async Task Renew(int pod)
    {
        foreach (var (name, text) in TlsSecret.For(Service, _containers.AddressOf(HostOf(pod))))
            _bench.Write($"{HostOf(pod)}/etc/smr/tls/..data/{name}", text);
        var tool = new Tool($"https://{_containers.AddressOf(HostOf(pod))}:{_ports[1]}/smr");
        await Polling.Until(
            "the renewed certificate is served",
            () => tool.Run("status --ca-file", Path.Join(_bench.Folder, HostOf(pod), "etc/smr/tls/ca.crt")),
            static outcome => outcome.Code == ExitCode.Success);
    }

    /// <summary>Sends a request with the token until it succeeds. With an idempotency key, it is a POST.</summary>
    public async Task<string> Send(Func<int> pod, string path, string? key = null) => (await Polling.Until(
        path,
        () => Request(pod(), _ports[1], path, request =>
        {
            request.Headers.Authorization = new("Bearer", DepotApp.Token);
            request.Method = key is null ? HttpMethod.Get : HttpMethod.Post;
            request.Headers.Add("Idempotency-Key", key);
        }),
        static response => response.Status == HttpStatusCode.OK)).Body;

    /// <summary>Runs etcdctl against a pod until it succeeds, and returns its output.</summary>
    public async Task<string> Etcdctl(int pod, string arguments)
    {
        var (host, tls) = (HostOf(pod), $"{HostOf(pod)}/etc/smr/tls");
        foreach (var (name, text) in _etcdClients)
            _bench.Write($"client/{name}", text);
        var line = $"etcdctl --endpoints=https://{host}:{_ports[2]} --cacert={tls}/ca.crt --cert=client/tls.crt --key=client/tls.key";
        await Polling.Until(
            $"etcdctl {arguments}",
            () => Containers.ExitCodeOf(_containers.Start(Service, ["sh", "-c", $"{line} {arguments} > etcdctl.txt"], [], [])),
            static code => code == 0);
        return await File.ReadAllTextAsync(Path.Combine(_bench.Folder, "etcdctl.txt"));
    }

    public void Dispose() => _http.Dispose();

    private static string HostOf(int ordinal) => $"bank-{ordinal}.{Domain}";

    private static JsonNode PodOf(JsonNode owner) => owner["spec"]!["template"]!["spec"]!;

    private async Task Start(int ordinal)
    {
        _containers.Assign(HostOf(ordinal));
        _containers.Assign(Service, _containers.AddressOf(HostOf(0)));
        var pod = _pods[ordinal] = Run(HostOf(ordinal), PodOf(StatefulSet), HasZones ? $"zone-{ordinal % 3}" : "");
        foreach (var probe in (string[])["startupProbe", "livenessProbe", "readinessProbe"])
        {
            var get = Container[probe]!["httpGet"];
            var port = Container.Items("ports").Single(each => each.Text("name") == get.Text("port")).Text("containerPort")!;
            await Polling.Until(
                $"bank-{ordinal} passes its {probe}",
                () => Request(ordinal, int.Parse(port, CultureInfo.InvariantCulture), get.Text("path")!),
                response => response.Status == HttpStatusCode.OK || pod.HasExited);
            Assert.False(pod.HasExited, $"bank-{ordinal} has exited.");
        }
    }

    private async Task Destroy(int ordinal)
    {
        _pods.Remove(ordinal, out var pod);
        await pod!.Kill();
        Directory.Delete(Path.Join(_bench.Folder, HostOf(ordinal), "data"), recursive: true);
    }

    /// <summary>Returns null while the port is closed, as it is when Kestrel reloads its endpoint.</summary>
    private async Task<string?> ThumbprintOf(int pod)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(_containers.AddressOf(HostOf(pod)), _ports[1]);
            await using var tls = new SslStream(client.GetStream());
            await tls.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions { TargetHost = Service, CertificateChainPolicy = _trust, AllowTlsResume = false });
            return tls.RemoteCertificate?.GetCertHashString();
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            return null;
        }
    }

    private async Task Stop(int ordinal)
    {
        _pods.Remove(ordinal, out var pod);
        pod!.Terminate();
        Assert.Equal(0, await Containers.ExitCodeOf(pod));
    }

    private async Task<(HttpStatusCode? Status, string Body)> Request(
        int pod, int port, string path, Action<HttpRequestMessage>? edit = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{Scheme}://{_containers.AddressOf(HostOf(pod))}:{port}{path}");
        edit?.Invoke(request);
        try
        {
            using var response = await _http.SendAsync(request);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            return (null, failure.GetBaseException().Message);
        }
    }

    private ChildProcess Run(string host, JsonNode pod, string zone)
    {
        var container = pod.Items("containers").Single();
        Dictionary<string, string> variables = [];
        foreach (var variable in container.Items("env"))
            variables.Add(variable.Text("name")!, variable["valueFrom"] is { } source ? Read(source) : Expand(variable.Text("value")!));
        foreach (var mount in container.Items("volumeMounts"))
            Mount(host, mount.Text("mountPath")!, pod.Items("volumes").Find(volume => volume.Text("name") == mount.Text("name")));

        var image = container.Text("image")!;
        var program = image == "smr" ? Tool.Built("src", "Akka.Smr.Cli") : Tool.Built("tests/Applications", image);
        return _containers.Start(
            host,
            ["dotnet", program, .. container.Texts("args").Select(Expand)],
            variables,
            container.Items("volumeMounts").ConvertAll(static mount => mount.Text("mountPath")!));

        string Expand(string text) => Regex.Replace(text, @"\$\((\w+)\)", match => variables[match.Groups[1].Value]);

        string Read(JsonNode source) => source["secretKeyRef"] is not null ? DepotApp.Token
            : source["configMapKeyRef"].Text("key") is { } key ? Settings.Text(key)!
            : source["fieldRef"].Text("fieldPath") == "metadata.name" ? host.Split('.')[0]
            : zone;
    }

    /// <summary>Writes the files of a Secret as the kubelet does: as links into a hidden folder.</summary>
    private void Mount(string host, string path, JsonNode? volume)
    {
        var files = volume?["secret"]?.Text("secretName") switch
        {
            null => [],
            "bank-settings" => new() { ["node.conf"] = Workbench.SettingsIn(_objects!) },
            "etcd-clients" => new() { ["ca.crt"] = _etcdClients["ca.crt"] },
            _ => _tls,
        };
        if (files.TryGetValue("node.conf", out var shared) && _ownSettings.TryGetValue(host, out var own))
            files["node.conf"] = $"{shared}\n{own}";
        var root = Path.Join(_bench.Folder, host);
        foreach (var (name, text) in files)
        {
            _bench.Write($"{root}{path}/..data/{name}", text.Replace("/etc/smr/", $"{root}/etc/smr/", StringComparison.Ordinal));
            File.Delete($"{root}{path}/{name}");
            File.CreateSymbolicLink($"{root}{path}/{name}", $"..data/{name}");
        }
    }
}
