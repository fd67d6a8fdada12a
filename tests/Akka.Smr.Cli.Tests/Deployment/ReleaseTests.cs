using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>Runs the chart's command lines, variables and probes as processes.</summary>
[Trait("Category", "Slow")]
[Collection(TestCollections.Processes)]
public sealed class ReleaseTests : IDisposable
{
    private const int Accounts = 20;

    private readonly Workbench _bench;
    private readonly Release _release;
    private int _deposits;

    public ReleaseTests(ITestOutputHelper output) => _release = new Release(_bench = new Workbench(output));

    [NeedsFact("helm unshare")]
    [Trait("Category", "Long")]
    public async Task Application_pod_beyond_the_member_list_serves_over_TLS_and_a_renewal_needs_no_restart()
    {
        await _release.Apply("application.image=TemplateActor,members=1,replicas=2,monitoring.serviceMonitor=true");
        Assert.Equal("""{"value":7}""", await _release.Send(static () => 1, "/deposit/7", "key"));
        Assert.Contains("akka_certificate_remaining_seconds", await _release.Send(static () => 1, "/metrics"), StringComparison.Ordinal);
        await _release.Renew(0);
    }

    [NeedsFact("helm unshare etcdctl")]
    public async Task Server_passes_its_probes_and_serves_the_etcd_API_over_TLS()
    {
        await _release.Apply("members=1,replicas=2");
        Assert.Equal("OK\n", await _release.Etcdctl(1, "put key value"));
        Assert.Contains("smr_replica_role", await _release.Send(static () => 0, "/metrics"), StringComparison.Ordinal);
    }

    [NeedsFact("helm unshare etcdctl", soakOnly: true)]
    public async Task Server_keeps_every_key_through_an_update_scaling_and_new_addresses()
    {
        List<string> written = [];
        foreach (var values in "replicas=3 hocon=akka.smr.group.max-queue-delay=1s replicas=5 replicas=3 replicas=4".Split(' '))
        {
            await _release.Apply(values);
            await WriteAndRead();
        }

        await _release.Reschedule();
        await WriteAndRead();

        async Task WriteAndRead()
        {
            written.Add($"key{written.Count}");
            await _release.Etcdctl(_release.Running[^1], $"put {written[^1]} {written[^1]}");
            foreach (var pod in _release.Running)
                Assert.Equal(written, (await _release.Etcdctl(pod, "get key --prefix --print-value-only")).Trim().Split('\n'));
        }
    }

    [NeedsFact("helm unshare", soakOnly: true)]
    public async Task Region_keeps_every_deposit_through_an_update_scaling_and_new_addresses()
    {
        _release.HasZones = true;
        await _release.Apply("application.image=TemplateAggregates,hocon=akka.smr.region.shards=4");
        Assert.Equal(["zone-0", "zone-1", "zone-2"], (await Plan()).Items("nodes").Select(static node => node.Text("zone")).Order());
        await UnderLoad(ScaleUp());

        var before = await Placement();
        await UnderLoad(_release.Apply("podAnnotations.version=two"));
        Assert.Equal(before, await Placement());

        await UnderLoad(_release.Apply("replicas=3"));
        Assert.All(await Placement(), static members => Assert.Equal("bank-0 bank-1 bank-2", members));

        // The volumes of the two pods still have their shards, which lack these deposits.
        await UnderLoad(Task.CompletedTask);
        await UnderLoad(ScaleUp());
        await UnderLoad(_release.Reschedule());
        await Polling.Until("a healthy region", () => Get("/smr/regions/accounts/shards"), static view => view.Text("health") == "healthy");
    }

    public void Dispose()
    {
        _release.Dispose();
        _bench.Dispose();
    }

    private async Task<JsonNode> Get(string path) => JsonNode.Parse(await _release.Send(static () => 0, path))!;

    private Task<JsonNode> Plan() => Get("/smr/regions/accounts/plan");

    // The order of a shard's members changes when leaders are balanced.
    private async Task<List<string>> Placement() =>
        (await Plan()).Items("groups").ConvertAll(static group => string.Join(' ', group.Texts("members").Order()));

    private async Task ScaleUp()
    {
        await _release.Apply("replicas=5");
        await Polling.Until("five pods have their shards", Plan, static plan =>
            plan.Items("groups").SelectMany(static group => group.Texts("members")).Distinct().Count() == 5
            && plan.Items("groups").TrueForAll(static group => (group.Text("joining") ?? group.Text("leaving")) is null));
    }

    /// <summary>Deposits through all pods during a change, and into every account after it. It checks every balance.</summary>
    private async Task UnderLoad(Task change)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(25));
        var attempts = 0;
        for (var after = 0; after < Accounts && !change.IsFaulted; after += change.IsCompleted ? 1 : 0)
        {
            var (earlier, account) = Math.DivRem(_deposits++, Accounts);
            var reply = await _release.Send(NextPod, $"/accounts/a{account}/deposit/1", $"{_deposits}");
            Assert.Equal(earlier + 1, JsonNode.Parse(reply).Number("value"));
            await pace.WaitForNextTickAsync();
        }

        await change;

        int NextPod()
        {
            var pods = _release.Running;
            return pods[attempts++ % pods.Length];
        }
    }
}
