namespace Akka.Smr.Product.Simulation.Workloads.Money;

/// <summary>Finds out whether all shards of some regions have the newest feature level.</summary>
internal sealed class LevelWatch(IRun run, IReadOnlyList<Part> regions)
{
    private int? _forksAtRise;

    /// <summary>False again after a fork, which may have lost the entry that has raised the level.</summary>
    public bool IsNewest => _forksAtRise == run.Forks.Count;

    public async Task Refresh()
    {
        var servers = run.Hosts.Where(host => !host.IsClient && host.Site == run.Primary).ToList();
        var forks = run.Forks.Count;
        if (IsNewest || run.Forks is [.., { EndedAt: null }] || !servers.TrueForAll(static host => host.IsRunning && !HoldsLevel(host)))
            return;
        var calls = servers.SelectMany(host => host.Smr.Groups
            .Where(group => group.HasReplica && regions.Any(region => group.Name.Split('.')[0] == region.Name))
            .OrderBy(static group => group.Name, StringComparer.Ordinal)
            .Select(group => host.Smr.Client(group.Name).Status())).ToList();
        await ((Task)Task.WhenAll(calls)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var haveRisen = calls.TrueForAll(static call => call.IsCompletedSuccessfully && call.Result.FeatureLevel == FeatureLevels.Newest);
        if (haveRisen && calls.Count > 0 && forks == run.Forks.Count)
            _forksAtRise = forks;
    }

    private static bool HoldsLevel(Host host) => host.System.Settings.Config.GetString("akka.smr-upgrade.hold-feature-level") != "off";
}
