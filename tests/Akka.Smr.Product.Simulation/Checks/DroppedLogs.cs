using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>
/// Judges which logs may be dropped after a recovery. It uses the recorded commands, the recovery's report and the disks, and none of the
/// product's rules.
/// </summary>
internal sealed class DroppedLogs(ProductRun run)
{
    private readonly List<(Host Host, StoredLog Log, Fork Fork)> _logs = [];

    /// <summary>Records all logs of both sites, once the lost members have stopped.</summary>
    public void Record(Fork fork)
    {
        _logs.Clear();
        _logs.AddRange(run.Hosts.SelectMany(host => StoredLog.AllOn(host).Select(log => (host, log, fork))));
    }

    /// <summary>Fails the run if a log with a lost command is gone, although the operator has not given it up.</summary>
    public void Verify()
    {
        foreach (var (host, log, fork) in _logs.Where(one => run.Fleet[one.Host].WipedAt < one.Fork.StartedAt))
        {
            // Below the level that records terms, a region erases the shards that have moved away without a comparison.
            if (LostCommandIn(log, fork) is not { } lost || (run.Plan.Layout.IsHeld && !run.Groups.Contains(log.Group)))
                continue;
            run.Count("log with a lost command is checked");
            var isKept = StoredLog.AllOn(host).Exists(now => (now.Group, now.Epoch) == (log.Group, log.Epoch));
            run.Require(isKept, "lost command is dropped", $"{host} has dropped its log of {log.Group}, which had {lost}.");
        }
    }

    /// <summary>Verifies the logs, and then forgets those that the operator is about to give up.</summary>
    public void GiveUp(IReadOnlyList<Host> hosts, string? group = null)
    {
        Verify();
        _logs.RemoveAll(one => hosts.Contains(one.Host) && (group ?? one.Log.Group) == one.Log.Group);
    }

    /// <summary>Returns true if a recovery has reported that it keeps an entry of the same term at or after the end of a log.</summary>
    public bool IsKnownToBeKept(Host host, string group) => StoredLog.AllOn(host).Exists(log => log.Group == group
        && run.Forks.Exists(fork => fork.Kind == ForkKind.Recovery && fork.Kept.TryGetValue(group, out var kept)
            && log.Last.Term.Value == kept.Term && log.Last.Index.Value <= kept.Index));

    /// <summary>A log that ends in the term of a command, and not before it, has that command (§3.5).</summary>
    private string? LostCommandIn(StoredLog log, Fork fork)
    {
        const long Terms = Protocol.Records.RestoreIndexGap.TermGap;
        if (!fork.Kept.TryGetValue(log.Group, out var kept) || log.Last.Term.Value / Terms != kept.Term / Terms)
            return null;
        var write = run.Probe.Writes.FirstOrDefault(one => one is { Result: { IsDone: true } result } && one.Group == log.Group
            && result.Term == log.Last.Term.Value && result.Index <= log.Last.Index.Value
            && (result.Index > kept.Index || result.Term > kept.Term));
        return write is not null ? $"the acknowledged command {write.Number}"
            : log.Committed > kept.Index ? $"the committed entry {log.Committed}"
            : null;
    }
}
