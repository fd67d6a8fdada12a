using Akka.Smr.Runtime;

namespace Akka.Smr.Model.Health;

/// <summary>The result of <see cref="LivenessRules.Judge"/>.</summary>
/// <param name="NeedsRestart">True if the liveness checks fail.</param>
/// <param name="Reason">The reason for a restart, or for withholding one; null if nothing calls for a restart or forbids it.</param>
[ExtensionApi]
internal sealed record LivenessVerdict(bool NeedsRestart, string? Reason);

/// <summary>
/// The only definition of a node's liveness: it fails if a restart would help and can lose nothing. A restart ends all groups of the
/// process, so the verdict covers them all. It is a pure function.
/// </summary>
internal static class LivenessRules
{
    public static LivenessVerdict Judge(IReadOnlyCollection<Outage> outages)
    {
        if (Find(OutageKind.LostWrites) is { } loss)
            return new LivenessVerdict(NeedsRestart: false, $"{loss.Text} This node stays live, because only it knows of the loss.");
        if (Find(OutageKind.Terminated) is { } terminated)
            return new LivenessVerdict(NeedsRestart: true, terminated.Text);
        if (outages.FirstOrDefault(static outage => EndsByRestart(outage.Kind)) is not { } cause)
            return new LivenessVerdict(NeedsRestart: false, Reason: null);

        // All nodes lose the database together, and only the running ones can notice that it returns without their last writes.
        return Find(OutageKind.DatabaseAway) is { } away
            ? new LivenessVerdict(NeedsRestart: false, $"{cause.Text} The restart waits until the database is back. {away.Text}")
            : new LivenessVerdict(NeedsRestart: true, cause.Text);

        Outage? Find(OutageKind kind) => outages.FirstOrDefault(outage => outage.Kind == kind);
    }

    /// <summary>Returns true if a new process would not be in this state.</summary>
    public static bool EndsByRestart(OutageKind kind) =>
        kind is OutageKind.Terminated or OutageKind.Quarantined or OutageKind.RemovedFromCluster or OutageKind.UnknownToCluster;

    /// <summary>Returns the state of a replica with a fault; null if it has none, or is merely no member.</summary>
    public static OutageKind? KindOf(ReplicaFault fault) => fault switch
    {
        ReplicaFault.None or ReplicaFault.NotAMember => null,
        ReplicaFault.Quarantined => OutageKind.Quarantined,
        ReplicaFault.DiskFault or ReplicaFault.Fenced or ReplicaFault.Superseded or ReplicaFault.RestoreFailed
            or ReplicaFault.UnsupportedUpgrade => OutageKind.ReplicaWaits,
        _ => OutageKind.ReplicaFailed,
    };
}
