using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;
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
    public async Task Scaling_job_succeeds_before_the_installation_without_its_ConfigMap_and_Secrets()
    {
        var pod = (await _bench.Render("replicas=3"))["Job"].Single()["spec"]!["template"]!["spec"];
        var job = pod.Items("containers").Single();
        var sources = job.Items("env").Select(static variable => variable["valueFrom"]?[0]).OfType<JsonNode>()
            .Concat(pod.Items("volumes").Select(static volume => volume["secret"]!));

        Assert.Equal(["true", "true", "true"], sources.Select(static source => source.Text("optional")));
        var variables = job.Items("env").Where(static variable => variable["value"] is not null)
            .ToDictionary(static variable => variable.Text("name")!, static variable => variable.Text("value"));
        var terminal = new Terminal(TextReader.Null, TextWriter.Null, TextWriter.Null, variables.GetValueOrDefault);
        Assert.Equal(0, await SmrTool.Run([.. job.Texts("args")], terminal, CancellationToken.None));
        (await new Tool().Run("prepare-scale bank --to 3")).Expect(ExitCode.Usage);
    }

    [NeedsFact("helm")]
    public async Task Kafka_port_is_served_and_admitted_only_on_request()
    {
        Assert.DoesNotContain("kafka", await _bench.RenderText("replicas=3"), StringComparison.OrdinalIgnoreCase);

        var objects = await _bench.Render("ports.kafka=9092,server.kafkaClientsSecret=kafka-ca");

        var node = objects["StatefulSet"].Single()["spec"]!["template"]!["spec"].Items("containers").Single();
        Assert.Equal("9092", node.Items("env").Single(static one => one.Text("name") == "SMR_KAFKA_PORT").Text("value"));
        Assert.Equal("9092", node.Items("ports").Single(static one => one.Text("name") == "kafka").Text("containerPort"));
        Assert.All(
            [objects["Service"].First()["spec"], objects["NetworkPolicy"].Single()["spec"].Items("ingress")[^1]],
            static spec => Assert.Contains(spec.Items("ports"), static port => port.Text("port") == "9092"));
    }

    [NeedsFact("helm")]
    public async Task Each_client_port_trusts_only_the_authority_in_its_own_Secret()
    {
        var objects = await _bench.Render("ports.kafka=9092,server.etcdClientsSecret=etcd-ca,server.kafkaClientsSecret=kafka-ca");

        var settings = SmrConfig.Parse(Workbench.SettingsIn(objects));
        var pod = objects["StatefulSet"].Single()["spec"]!["template"]!["spec"];
        Assert.Equal("etcd-ca", SecretOf("coordination.etcd"));
        Assert.Equal("kafka-ca", SecretOf("topics.kafka"));

        string? SecretOf(string listener)
        {
            var file = settings.GetString($"akka.smr.{listener}.tls.client-authorities");
            var mount = pod.Items("containers").Single().Items("volumeMounts").Single(one => $"{one.Text("mountPath")}/ca.crt" == file);
            return pod.Items("volumes").Single(volume => volume.Text("name") == mount.Text("name"))["secret"].Text("secretName");
        }
    }

    [NeedsFact("helm")]
    public async Task Invalid_values_are_refused()
    {
        string[] values =
        [
            "replicas=2", "members=8", "toolImage=", "tokenSecret=", "antiAffinity=soft", "tlsSecret=,server.etcdClientsSecret=",
            "tlsSecret=,server.etcdClientsSecret=,application.image=app", "server.etcdClientsSecret=",
            "server.kafkaClientsSecret=,ports.kafka=9092",
        ];
        foreach (var value in values)
        {
            await _bench.Refuses(
                $"{value.Split('=')[0]} is ", $"helm template bank {Workbench.ServerValues} --set {value}", Workbench.Chart);
        }
    }

    [NeedsFact("helm")]
    public async Task Port_with_users_needs_no_authority_and_their_passwords_are_only_in_a_Secret()
    {
        var text = await _bench.RenderText("server.etcdClientsSecret=,hocon=akka.smr.coordination.etcd.users.shop=horse");

        var objects = Workbench.Parse(text);
        var volumes = objects["StatefulSet"].Single()["spec"]!["template"]!["spec"].Items("volumes");
        Assert.DoesNotContain("horse", text, StringComparison.Ordinal);
        Assert.Contains("horse", Workbench.SettingsIn(objects), StringComparison.Ordinal);
        Assert.Equal(
            objects["Secret"].Single()["metadata"].Text("name"),
            volumes.Single(static volume => volume.Text("name") == "settings")["secret"].Text("secretName"));
    }

    [NeedsFact("helm")]
    public async Task Server_without_the_etcd_port_needs_no_authority_for_it()
    {
        var text = await _bench.RenderText("server.etcdClientsSecret=,ports.etcd=0");

        Assert.DoesNotMatch("name: etcd|[pP]ort: 0", text);
        Assert.Contains("""{"name":"SMR_ETCD_PORT","value":"off"}""", text, StringComparison.Ordinal);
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

    [NeedsFact("helm")]
    public async Task Server_is_scraped_with_a_token_that_it_accepts_as_read_only()
    {
        var objects = await _bench.Render("monitoring.serviceMonitor=true");

        var sent = objects["ServiceMonitor"].Single()["spec"].Items("endpoints").Single()["authorization"]!["credentials"];
        var variables = objects["StatefulSet"].Single()["spec"]!["template"]!["spec"].Items("containers")[0].Items("env");
        Assert.Equal(
            ["SMR_READ_ONLY_TOKEN"],
            variables.Where(one => JsonNode.DeepEquals(one["valueFrom"]?["secretKeyRef"], sent)).Select(static one => one.Text("name")));
    }

    [NeedsFact("helm kubectl kube-apiserver etcd")]
    [Trait("Category", "Long")]
    public async Task API_server_accepts_the_chart_and_its_upgrades_and_removes_no_pod_without_a_drain()
    {
        await StartApiServer();
        await DryRun(
            "tlsSecret=,server.etcdClientsSecret=,server.allowUnauthenticated=true,networkPolicy.peers[0].podSelector.matchLabels.app=shop");
        await DryRun("antiAffinity=preferred,storage.className=fast,serviceAccountName=backups,podLabels.team=a");
        await DryRun("ports.etcd=0,ports.kafka=9092,server.kafkaClientsSecret=kafka-ca");
        await DryRun("application.image=app,tlsSecret=,application.allowUnauthenticated=true,ipv6=true,openShift=true");
        await DryRun("application.image=app,env[0].name=A,env[0].value=b,env[1].name=Node__Host,env[1].value=::,args[0]=--c");

        await _bench.Run($"helm install bank {Workbench.ServerValues}", Workbench.Chart);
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

        await EnlargeVolumes();
        await KeepInstalledDuplicate();
        await UpgradeParent();
    }

    public void Dispose() => _bench.Dispose();

    /// <summary>Runs the manual's commands.</summary>
    private async Task EnlargeVolumes()
    {
        await CreateBoundClaims();
        const string Upgrade = "helm upgrade bank --reuse-values --no-hooks --set";
        await _bench.Refuses("--cascade=orphan", $"{Upgrade} storage.size=20Gi", Workbench.Chart);

        var section = Runbook.SectionOf("deployment.md", "Kubernetes").Split("### Enlarge the volumes\n")[1];
        foreach (var line in section.Split("```")[1].Trim().Replace("'", "", StringComparison.Ordinal).Split('\n'))
        {
            var words = line.Replace("helm upgrade", "helm upgrade --no-hooks", StringComparison.Ordinal).Split(' ');
            await _bench.Run(words[0], [.. words.Skip(1).Select(static word => word == "src/charts/akka-smr" ? Workbench.Chart : word)]);
        }

        const string Sizes = "kubectl get statefulset,pvc -o jsonpath={..spec.resources.requests.storage}";
        Assert.Equal("20Gi 20Gi 20Gi 20Gi\n", await _bench.Run(Sizes));

        // The same size in another unit is no change. The job of an installed release must not run without the current number of pods.
        await _bench.Run($"{Upgrade} storage.size=20480Mi", Workbench.Chart);
        Assert.DoesNotContain("optional: true", await _bench.Run("helm get hooks bank"), StringComparison.Ordinal);
    }

    /// <summary>Does the work of the StatefulSet controller and of a provisioner.</summary>
    private async Task CreateBoundClaims()
    {
        var template = JsonNode.Parse(await _bench.Run("kubectl get statefulset bank -o jsonpath={.spec.volumeClaimTemplates[0]}"))!;
        template["spec"]!["storageClassName"] = "growing";
        var claims = Enumerable.Range(0, 3).Select(ordinal => $$"""
            { "apiVersion": "v1", "kind": "PersistentVolumeClaim", "spec": {{template["spec"]}},
              "metadata": { "name": "{{template["metadata"].Text("name")}}-bank-{{ordinal}}" } }
            """);
        const string Class = """
            { "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": { "name": "growing" },
              "provisioner": "test", "allowVolumeExpansion": true }
            """;
        await _bench.Run("kubectl create -f", _bench.Write("claims.json", Class + string.Concat(claims)));
        await _bench.Run("""kubectl patch pvc data-bank-0 data-bank-1 data-bank-2 --subresource=status -p {"status":{"phase":"Bound"}}""");
    }

    /// <summary>With Helm 3, version 1.2.0 installed a variable twice if <c>env</c> repeated it.</summary>
    private async Task KeepInstalledDuplicate()
    {
        const string Patch = """[{"op":"add","path":"/spec/template/spec/containers/0/env/-","value":{"name":"SMR_BIND","value":"::"}}]""";
        await _bench.Run("kubectl patch statefulset bank --type=json -p", Patch);

        const string Values = $"{Workbench.ServerValues},storage.size=20Gi,env[0].name=SMR_BIND,env[0].value=::";
        var text = await _bench.Run($"helm template bank --dry-run=server {Values}", Workbench.Chart);

        var node = Workbench.Parse(text)["StatefulSet"].Single()["spec"]!["template"]!["spec"].Items("containers").Single();
        var entries = node.Items("env").Where(static variable => variable.Text("name") == "SMR_BIND");
        Assert.Equal(["0.0.0.0", "::"], entries.Select(static variable => variable.Text("value")));
    }

    private async Task UpgradeParent()
    {
        const string Upgrade = "helm upgrade shop shop --no-hooks --set";
        const string Services = "kubectl get service -l app.kubernetes.io/name=store -o jsonpath={..metadata.name}";
        var parent = await ParentChart.Create(_bench, ("store", ""));
        parent.Remove("service.yaml");

        // The upgrade that adds the dependency runs its hook, although none of its objects exist.
        await _bench.Run("helm install shop shop --set store.enabled=false");
        await _bench.Run($"{Upgrade} store.baseName=shop");
        Assert.DoesNotContain("optional: false", await _bench.Run("helm get hooks shop"), StringComparison.Ordinal);

        // These are the names that version 1.2.0 gave to every dependency.
        await _bench.Run($"{Upgrade} store.baseName=");
        Assert.Equal("shop shop-pods\n", await _bench.Run(Services));
        await _bench.Refuses("Remove baseName", $"{Upgrade} store.baseName=orders");
    }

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

            // A deletion that leaves orphans would wait for that controller.
            "--enable-garbage-collector=false",
        ]);
        await Polling.Until("a ready API server", () => _bench.Try("kubectl get --raw /readyz"), run => run.Code == 0 || server.HasExited);
        await _bench.Run("kubectl create namespace shop");
        await _bench.Run("kubectl label namespace shop pod-security.kubernetes.io/warn=restricted");
    }
}
