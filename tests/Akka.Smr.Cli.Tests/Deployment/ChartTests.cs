using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>Tests the Helm chart's objects, also against a Kubernetes API server that has no controllers and no machines.</summary>
[Trait("Category", "Slow")]
public sealed class ChartTests(ITestOutputHelper output) : IDisposable
{
    private const string Replicas = "kubectl get statefulset bank -o jsonpath={.spec.replicas}";

    private readonly Workbench _bench = new(output);

    [NeedsFact("helm")]
    public async Task Settings_restart_the_pods_but_scaling_does_not()
    {
        Assert.Equal(await Pod("replicas=3"), await Pod("replicas=5"));
        Assert.NotEqual(await Pod("replicas=3"), await Pod("hocon=akka.loglevel=DEBUG"));

        async Task<string> Pod(string values) => (await _bench.Render(values))["StatefulSet"].Single()["spec"]!["template"]!.ToString();
    }

    [NeedsFact("helm")]
    public async Task Pod_of_the_scaling_job_can_opt_out_of_a_service_mesh()
    {
        var job = (await _bench.Render("scaling.podLabels.inject=never,scaling.podAnnotations.inject=disabled"))["Job"].Single();

        var pod = job["spec"]!["template"]!["metadata"]!;
        Assert.Equal(("never", "disabled"), (pod["labels"].Text("inject"), pod["annotations"].Text("inject")));
    }

    [NeedsFact("helm")]
    public async Task Scaling_job_succeeds_before_the_installation()
    {
        var job = (await _bench.Render("replicas=3"))["Job"].Single()["spec"]!["template"]!["spec"].Items("containers").Single();
        var fromConfigMap = job.Items("env").Select(static variable => variable["valueFrom"]?["configMapKeyRef"]).OfType<JsonNode>();

        Assert.Equal("true", fromConfigMap.Single().Text("optional"));
        (await new Tool().Run(string.Join(' ', job.Texts("args")))).Expect(ExitCode.Success);
        (await new Tool().Run("prepare-scale bank --to 3")).Expect(ExitCode.Usage);
    }

    [NeedsFact("helm")]
    public async Task Kafka_port_is_served_and_admitted_only_on_request()
    {
        Assert.DoesNotContain("kafka", await _bench.RenderText("replicas=3"), StringComparison.OrdinalIgnoreCase);

        var objects = await _bench.Render("ports.kafka=9092");

        var node = objects["StatefulSet"].Single()["spec"]!["template"]!["spec"].Items("containers").Single();
        Assert.Equal("9092", node.Items("env").Single(static one => one.Text("name") == "SMR_KAFKA_PORT").Text("value"));
        Assert.Equal("9092", node.Items("ports").Single(static one => one.Text("name") == "kafka").Text("containerPort"));
        Assert.All(
            [objects["Service"].First()["spec"], objects["NetworkPolicy"].Single()["spec"].Items("ingress")[^1]],
            static spec => Assert.Contains(spec.Items("ports"), static port => port.Text("port") == "9092"));
    }

    [NeedsFact("helm")]
    public async Task Invalid_values_are_refused()
    {
        foreach (var value in "replicas=2 members=8 toolImage= tokenSecret= tlsSecret= antiAffinity=soft".Split(' '))
        {
            await _bench.Refuses(
                $"{value.Split('=')[0]} is ", $"helm template bank {Workbench.RequiredValues} --set {value}", Workbench.Chart);
        }
    }

    [NeedsFact("helm")]
    public async Task Alerts_tell_releases_apart_and_each_pod_is_scraped_once()
    {
        var objects = await _bench.Render("monitoring.alerts=true,monitoring.serviceMonitor=true");

        var rules = objects["PrometheusRule"].Single()["spec"].Items("groups").SelectMany(static group => group.Items("rules")).ToList();
        Assert.Contains(rules, static rule => rule.Text("alert") == "SmrNoLeader");
        Assert.All(rules, static rule => Assert.DoesNotMatch(@"\b(by|on) ?\((?!namespace, job)", rule.Text("expr")));
        var port = objects["ServiceMonitor"].Single()["spec"].Items("endpoints").Single().Text("port");
        Assert.Single(objects["Service"].SelectMany(static service => service["spec"].Items("ports")), each => each.Text("name") == port);
    }

    [NeedsFact("helm kubectl kube-apiserver etcd")]
    public async Task API_server_accepts_the_chart_and_removes_no_pod_without_a_drain()
    {
        await StartApiServer();
        await DryRun("tlsSecret=,server.allowUnauthenticated=true,networkPolicy.peers[0].podSelector.matchLabels.app=shop");
        await DryRun("antiAffinity=preferred,storage.className=fast,serviceAccountName=backups,podLabels.team=a,ports.kafka=9092");
        await DryRun("application.image=app,tlsSecret=");
        await DryRun("application.image=app,env[0].name=A,env[0].value=b,args[0]=--c");

        await _bench.Run($"helm install bank {Workbench.RequiredValues}", Workbench.Chart);
        await _bench.Run("helm upgrade bank --reuse-values --no-hooks --set replicas=5", Workbench.Chart);
        await Polling.Until(
            "the policy has the new number",
            () => _bench.Try("kubectl scale statefulset bank --replicas=3 --dry-run=server"),
            static result => result.Error.Contains("must be drained", StringComparison.Ordinal));
        await _bench.Refuses("must be drained", """kubectl patch statefulset bank -p {"spec":{"replicas":4}}""");
        await _bench.Run("kubectl scale statefulset bank --replicas=0");
        await _bench.Run("kubectl scale statefulset bank --replicas=5");
        await _bench.Refuses("Forbidden", "helm upgrade bank --reuse-values --no-hooks --set members=5", Workbench.Chart);

        // Nothing runs the job here, so it is a drain that never finishes.
        await _bench.Refuses("pre-upgrade", "helm upgrade bank --reuse-values --timeout=1s --set replicas=3", Workbench.Chart);
        await _bench.Refuses("Error", "helm rollback bank 1 --timeout=1s");
        Assert.Equal("5\n", await _bench.Run(Replicas));
        Assert.Equal("5\n", await _bench.Run("kubectl get configmap bank -o jsonpath={.data.replicas}"));

        await _bench.Run("helm rollback bank 1 --no-hooks --force-conflicts");
        Assert.Equal("3\n", await _bench.Run(Replicas));
    }

    public void Dispose() => _bench.Dispose();

    private async Task DryRun(string values)
    {
        const string Apply = "kubectl apply --server-side --dry-run=server --warnings-as-errors -o json -f";
        var accepted = JsonNode.Parse(await _bench.Run(Apply, _bench.Write("chart.yaml", await _bench.RenderText(values))));

        // Some fields of a StatefulSet's template are validated only in a pod.
        var pod = accepted.Items("items").Single(static item => item.Text("kind") == "StatefulSet")["spec"]!["template"]!;
        (pod["apiVersion"], pod["kind"], pod["metadata"]!["name"]) = ("v1", "Pod", "bank-0");
        pod["spec"]!["volumes"]!.AsArray().Add(JsonNode.Parse("""{"name":"data","persistentVolumeClaim":{"claimName":"data-bank-0"}}"""));
        await _bench.Run(Apply, _bench.Write("pod.json", pod.ToString()));
    }

    private async Task StartApiServer()
    {
        var ports = FreePorts.Take(3);
        var (etcd, peer, token) = ($"http://127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}", Guid.NewGuid());
        foreach (var (name, text) in TlsSecret.For("127.0.0.1"))
            _bench.Write(name, text);
        _bench.Write("tokens.csv", $"{token},admin,1,system:masters");
        _bench.Write("kubeconfig", $$"""
            apiVersion: v1
            kind: Config
            clusters: [{ name: test, cluster: { server: "https://127.0.0.1:{{ports[2]}}", certificate-authority: ca.crt } }]
            users: [{ name: test, user: { token: "{{token}}" } }]
            contexts: [{ name: test, context: { cluster: test, user: test, namespace: shop } }]
            current-context: test
            """);
        _bench.Start("etcd",
        [
            "etcd", $"--listen-client-urls={etcd}", $"--advertise-client-urls={etcd}", $"--listen-peer-urls={peer}",
            $"--initial-advertise-peer-urls={peer}", $"--initial-cluster=default={peer}",
        ]);
        var server = _bench.Start("kube-apiserver",
        [
            "kube-apiserver", $"--etcd-servers={etcd}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
            $"--secure-port={ports[2]}", "--endpoint-reconciler-type=none", "--tls-cert-file=tls.crt", "--tls-private-key-file=tls.key",
            "--token-auth-file=tokens.csv", "--service-account-key-file=tls.crt", "--service-account-signing-key-file=tls.key",
            "--service-account-issuer=test", "--service-cluster-ip-range=10.0.0.0/24", "--disable-admission-plugins=ServiceAccount",
        ]);
        await Polling.Until("a ready API server", () => _bench.Try("kubectl get --raw /readyz"), run => run.Code == 0 || server.HasExited);
        await _bench.Run("kubectl create namespace shop");
        await _bench.Run("kubectl label namespace shop pod-security.kubernetes.io/warn=restricted");
    }
}
