using Akka.Smr.Model;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Node;

/// <summary>Collects the reasons for which this node serves nothing, for the <see cref="LivenessRules"/>. Thread-safe.</summary>
[ExtensionApi]
internal sealed class NodeOutages(Smr smr)
{
    private static readonly Outage Terminated = new(OutageKind.Terminated, "The actor system has terminated. Restart the process.");

    private static readonly Outage Removed = new(
        OutageKind.RemovedFromCluster,
        "This node has left the Akka cluster or was downed. An actor system can join only once, so the process must be restarted.");

    private volatile Outage? _ofJoining;
    private volatile bool _followsCluster;

    /// <summary>The finding of the <see cref="Clustering.JoinWatch"/>; null if it has none.</summary>
    public Outage? OfJoining
    {
        get => _ofJoining;
        set => _ofJoining = value;
    }

    /// <summary>Describes why this node does not come up in the Akka cluster; null if it has or may.</summary>
    public string? JoinProblem => _ofJoining?.Text;

    /// <summary>Notes that a group needs this node to be in the cluster. Otherwise its membership is left to the application.</summary>
    public void RequireCluster() => _followsCluster = true;

    public LivenessVerdict JudgeLiveness() => LivenessRules.Judge([.. List().OfType<Outage>()]);

    /// <summary>Describes what keeps a group or region from running on this node, apart from its replicas; null for nothing.</summary>
    public string? CauseOf(string owner) => (OfCluster() ?? OfSlots(owner))?.Text;

    private Outage? OfSlots(string owner)
    {
        var reports = FollowReports.Of(smr.System);
        if (reports.Find(owner) is not { Mode: FollowMode.Slots, Move: { } problem })
            return null;
        var kind = AcknowledgedRecord.IsLossIn(problem) ? OutageKind.LostWrites
            : reports.IsDatabaseAway(owner) ? OutageKind.DatabaseAway
            : OutageKind.SlotRefused;
        return new Outage(kind, problem);
    }

    private Outage? OfCluster() => !_followsCluster ? null : Cluster.Cluster.Get(smr.System).IsTerminated ? Removed : _ofJoining;

    private IEnumerable<Outage?> List()
    {
        yield return smr.System.WhenTerminated.IsCompleted ? Terminated : null;
        foreach (var replica in LocalReplicas.Of(smr.System).All)
            yield return replica.FindOutage();

        // The replicas of a group or region notice a quarantine themselves.
        foreach (var groups in smr.Groups.GroupBy(group => smr.Names.RegionOf(group.Name) ?? group.Name))
        {
            yield return OfSlots(groups.Key);
            var isProxy = !groups.Any(static group => group.HasReplica);
            if (isProxy && groups.Select(group => smr.QuarantineOf(group.Name)).OfType<string>().FirstOrDefault() is { } quarantine)
                yield return new Outage(OutageKind.Quarantined, quarantine);
        }

        yield return OfCluster();
    }
}
