using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>
/// Judges which logs may be dropped after a recovery or a promotion, and which must be dropped after a rejoin. It uses the recorded
/// commands, the fork's report and the disks, and none of the product's rules.
/// </summary>
internal sealed class DroppedLogs(ProductRun run)
{
    private readonly List<(Host Host, StoredLog Log, Fork Fork)> _logs = [];

    /// <summary>Records the logs that a fork does not give up by itself, once the lost members have stopped.</summary>
    public void Record(Fork fork, IEnumerable<Host> hosts)
    {
        Verify();
        _logs.Clear();
        _logs.AddRange(hosts.SelectMany(host => StoredLog.AllOn(host).Select(log => (host, log, fork))));
    }

    /// <summary>Fails the run if a log with a lost command is gone, although the operator has not given it up.</summary>
    public void Verify()
    {
        foreach (var (host, log, fork) in _logs.Where(one => run.Fleet[one.Host].WipedAt < one.Fork.StartedAt))
        {
            if (LostCommandIn(log, fork) is not { } lost)
                continue;
            run.Count($"log with a command that a {fork.Kind} has lost is checked");
            run.Require(
                IsKept(host, log), "lost command is dropped",
                $"{host} has dropped its log of {log.Group}, which had {lost}. The fork keeps {fork.Kept[log.Group].Index}.");
        }
    }

    /// <summary>Verifies the logs, and then forgets those that the operator is about to give up: of a group, a region or all.</summary>
    public void GiveUp(IReadOnlyList<Host> hosts, string? group = null)
    {
        Verify();
        _logs.RemoveAll(one => hosts.Contains(one.Host) && (group is null || group == one.Log.Group || group == RegionOf(one.Log)));

        static string RegionOf(StoredLog log) => log.Group.Split('.')[0];
    }

    /// <summary>Makes a site's rejoin. No log with a lost command may be gone before it, and no replica may keep one after it.</summary>
    public void Rejoin(IReadOnlyList<Host> hosts, Action rejoin)
    {
        var lost = _logs.FindAll(one => hosts.Contains(one.Host) && LostCommandIn(one.Log, one.Fork) is not null);
        GiveUp(hosts);
        rejoin();
        run.Admin.Until("the rejoin drops the lost commands", () => lost
            .Where(static one => one.Host.IsRunning && one.Host.Smr.HasReplica(one.Log.Group) && IsKept(one.Host, one.Log))
            .Select(static one => $"{one.Host} keeps {one.Log}.").FirstOrDefault());
    }

    /// <summary>Returns true if a recovery has reported that it keeps an entry of the same term at or after the end of a log.</summary>
    public bool IsKnownToBeKept(Host host, string group) => StoredLog.AllOn(host).Exists(log => log.Group == group
        && run.Forks.Exists(fork => fork.Kind == ForkKind.Recovery && fork.Kept.TryGetValue(group, out var kept)
            && log.Last.Term.Value == kept.Term && log.Last.Index.Value <= kept.Index));

    private static bool IsKept(Host host, StoredLog log) =>
        StoredLog.AllOn(host).Exists(now => (now.Group, now.Epoch) == (log.Group, log.Epoch));

    /// <summary>
    /// A log that ends in the term of a command, and not before it, has that command (§3.5). Rival forks have the same terms, but begin at
    /// different indexes.
    /// </summary>
    private string? LostCommandIn(StoredLog log, Fork fork)
    {
        const long Terms = Protocol.Records.RestoreIndexGap.TermGap;
        if (!fork.Kept.TryGetValue(log.Group, out var kept))
            return null;

        // A promotion reports no term. The logs of earlier epochs end before its index.
        if (fork.Kind == ForkKind.Recovery && log.Last.Term.Value / Terms != kept.Term / Terms)
            return null;
        var write = run.Probe.Writes.FirstOrDefault(one => one is { Result: { IsDone: true } result } && one.Group == log.Group
            && result.Term == log.Last.Term.Value && result.Index > log.ForkedAt && result.Index <= log.Last.Index.Value
            && (result.Index > kept.Index || result.Term > kept.Term));
        return write is not null ? $"the acknowledged command {write.Number}"
            : log.CommittedCommand > kept.Index ? $"the committed entry {log.CommittedCommand}"
            : null;
    }
}
