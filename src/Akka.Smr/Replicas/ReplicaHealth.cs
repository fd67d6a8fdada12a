using Akka.Event;
using Akka.Smr.Observability;

namespace Akka.Smr.Replicas;

/// <summary>Why a replica can't do its part, if it can't: kept for whoever asks, logged and published whenever it changes.</summary>
internal sealed class ReplicaHealth(ReplicaContext host)
{
    public ReplicaFault Fault { get; private set; }

    /// <summary>The fault in a sentence; null if there is none.</summary>
    public string? Detail { get; private set; }

    /// <summary>Why the last snapshot of one's own failed; null once there is a newer one.</summary>
    public string? SnapshotFault { get; set; }

    /// <summary>Published events that are to be fetched from others.</summary>
    public long MissingEvents { get; set; }

    /// <summary>Something is wrong. A replica that still runs is only warned of.</summary>
    public void Report(ReplicaFault fault, string detail, bool isRunning = false)
    {
        if (fault == Fault && detail == Detail)
            return;
        (Fault, Detail) = (fault, detail);
        if (isRunning)
            host.Log.Warning("Group {0}, member {1}: {2}", host.Settings.Name, host.Settings.NodeName, detail);
        else
            host.Log.Error("Group {0}, member {1} is out ({2}): {3}", host.Settings.Name, host.Settings.NodeName, fault, detail);
        host.Publish(new SmrReplicaFaulted(host.Settings.Name, fault, detail));
    }

    /// <summary>It is over.</summary>
    public void Recover()
    {
        if (Fault == ReplicaFault.None)
            return;
        (Fault, Detail) = (ReplicaFault.None, null);
        host.Publish(new SmrReplicaRecovered(host.Settings.Name));
    }
}
