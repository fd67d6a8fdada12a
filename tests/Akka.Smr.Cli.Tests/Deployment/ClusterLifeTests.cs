using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>Takes the template through a cluster's life, under load. An update advances only on the chart's probes.</summary>
[Trait("Category", "Slow")]
[Collection(TestCollections.Processes)]
public sealed class ClusterLifeTests : IDisposable
{
    // The prefixes of the routes.
    private const string Account = "";
    private const string Savings = "/savings";
    private const string Loans = "/loans";
    private const string Wallets = "/wallets";

    private const int ArchiveSeconds = 2;

    private readonly ITestOutputHelper _output;
    private readonly Workbench _bench;
    private readonly Release _release;
    private Dictionary<string, int> _balances = [];
    private int _requests;
    private int _attempts;

    public ClusterLifeTests(ITestOutputHelper output) => (_output, _release) = (output, new Release(_bench = new Workbench(output)));

    private string Archive => $"{_bench.Folder}/backups/_cluster.archive";

    [NeedsFact("helm unshare")]
    [Trait("Category", "Long")]
    public async Task Template_keeps_every_deposit_through_new_and_removed_groups_a_lost_disk_scaling_a_renewal_and_a_restore()
    {
        var settings = $"hocon=akka.smr.backup.directory = \"{_bench.Folder}/backups\"\n"
            + $"akka.smr.backup.archive-interval = {ArchiveSeconds} s";
        await _release.Apply($"application.image=TemplateReleases,{Additions("none")},{settings}");

        await UnderLoad("add an actor", _release.Apply(Additions("savings")), Account);
        await UnderLoad("replace a disk", _release.ReplaceDisk(2, "akka.smr.group.bootstrap = join", Readmit), Account, Savings);
        await UnderLoad("grow", _release.Apply("replicas=5"), Account, Savings);

        // A region ignores the setting that the replacement has left, so a further actor comes with it.
        await UnderLoad("add a region", _release.Apply(Additions("savings+loans+wallets")), Account, Savings);
        await UnderLoad("renew the certificates", _release.RenewAll(), Account, Savings, Loans, Wallets);
        var (middle, balancesThen) = (await ArchivedTime(), _balances.ToDictionary());

        await UnderLoad("remove the actor", _release.Apply(Additions("loans+wallets")), Account, Loans, Wallets);
        await UnderLoad("shrink", _release.Apply("replicas=3"), Account, Loans, Wallets);

        await _release.Reinstall(
            $"{Additions("savings+loans+wallets")},{settings}\nakka.smr.group.restore-from = \"{Archive}\"\n"
            + $"akka.smr.group.restore-at = \"{middle:O}\"");
        _balances = balancesThen;
        await UnderLoad("resume", _release.RunTool("resume --yes"), Account, Savings, Loans, Wallets);

        async Task Readmit()
        {
            await _release.RunTool("members replace account bank-2 --yes");
            await _release.RunTool("members replace savings bank-2 --yes");
        }
    }

    public void Dispose()
    {
        _release.Dispose();
        _bench.Dispose();
    }

    private static string Additions(string names) => $"env[0].name=Additions,env[0].value={names}";

    /// <summary>Returns a restorable time whose cut has all deposits so far. A cut is at most two intervals older than the time.</summary>
    private async Task<DateTime> ArchivedTime()
    {
        var earliest = DateTime.UtcNow.AddSeconds(2 * ArchiveSeconds);
        var time = earliest;
        await Polling.Until("the archive has the last deposit", Inspect, static outcome => outcome?.Code == ExitCode.Success);
        return time;

        async Task<Outcome?> Inspect() =>
            (time = DateTime.UtcNow.AddSeconds(-1)) < earliest ? null : await new Tool().Run("archive", Archive, "--at", $"{time:O}");
    }

    /// <summary>Deposits through all pods during a change, and once after it. It checks every balance.</summary>
    private async Task UnderLoad(string step, Task change, params string[] targets)
    {
        _output.WriteLine($"{DateTime.UtcNow:O} Step: {step}");
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        for (var isLast = false; !isLast && !change.IsFaulted; await pace.WaitForNextTickAsync())
        {
            isLast = change.IsCompleted;
            foreach (var target in targets)
            {
                var reply = await _release.Send(NextPod, $"{target}/deposit/1", $"{++_requests}");
                _balances[target] = _balances.GetValueOrDefault(target) + 1;
                Assert.Equal(_balances[target], JsonNode.Parse(reply).Number("value"));
            }
        }

        await change;

        int NextPod()
        {
            var pods = _release.Running;
            return pods[_attempts++ % pods.Length];
        }
    }
}
