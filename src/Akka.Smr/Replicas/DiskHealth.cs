using Akka.Event;
using Akka.Smr.Storage.Disks;

namespace Akka.Smr.Replicas;

/// <summary>Judges the disk of a replica, also while no incarnation runs, and logs each change.</summary>
internal sealed class DiskHealth(ReplicaContext host)
{
    private readonly NodeDisks _node = NodeDisks.Of(host.Context.System);
    private SmrDiskCondition _ofSpace;
    private long _reserve;

    /// <inheritdoc cref="Volumes.Measure" />
    public Func<DiskSpace?> Measure { get; } = NodeDisks.Of(host.Context.System).SpaceOf(host.Settings);

    public WriteTimes Writes { get; } = new();

    /// <summary>The result of the last <see cref="Refresh"/>.</summary>
    public SmrDiskCondition Condition { get; private set; }

    /// <summary>The space as of the last <see cref="Refresh"/>; null if it is unknown.</summary>
    public DiskSpace? Space { get; private set; }

    /// <summary>The size of the latest snapshot, as an estimate of the next.</summary>
    public long SnapshotBytes { get; set; }

    /// <summary>Until this time, two snapshots are on the disk. That is the purpose of the reserve, and no shortage.</summary>
    public TimeSpan UsesReserveUntil { get; set; }

    /// <summary>See <see cref="SmrStorageStatus.DiskWarning"/>.</summary>
    public string? Warning => Condition switch
    {
        SmrDiskCondition.Full or SmrDiskCondition.Low =>
            $"The disk of {host.Settings.NodeName} has {Space!.Free >> 20} MiB free in {Space.Folder}, and the last {_reserve >> 20} MiB "
            + "are reserved for snapshots and trimming; see disk-reserve. Free some space, or enlarge the volume.",
        SmrDiskCondition.Failing =>
            $"The disk of {host.Settings.NodeName} had corrupt data or failed writes on three occasions within a week. Replace it. "
            + "Restarting the node resets the count.",
        SmrDiskCondition.Slow =>
            $"Every journal write of {host.Settings.NodeName} in a minute took {Writes.Floor.TotalMilliseconds:0} ms or more, over five "
            + "times as long as on another member. Check the disk, its other users and its I/O limits.",
        _ => null,
    };

    public void Refresh()
    {
        Space = Measure();
        var snapshot = host.Clock < UsesReserveUntil && _ofSpace != SmrDiskCondition.Full ? 0 : SnapshotBytes;
        _reserve = host.Settings.DiskReserve > 0 ? host.Settings.DiskReserve : Space?.ReserveFor(snapshot) ?? 0;
        _ofSpace = Space?.Judge(_reserve, _ofSpace) ?? SmrDiskCondition.Healthy;

        var before = Condition;
        Condition = _ofSpace != SmrDiskCondition.Healthy ? _ofSpace
            : _node.IsFailing ? SmrDiskCondition.Failing
            : Writes.IsSlow(host.Clock) ? SmrDiskCondition.Slow
            : SmrDiskCondition.Healthy;
        if (Condition == before)
            return;
        var level = Condition == SmrDiskCondition.Healthy ? LogLevel.InfoLevel : LogLevel.WarningLevel;
        host.Announce(level, $"member {host.Settings.NodeName} {Model.Health.ReplicaConditions.StateOf(Condition)}.", Warning ?? "");
    }

    public void OnCorruption() => _node.RecordIncident();

    /// <summary>Counts a failed write, unless a lack of space or the outage of a database server can explain it.</summary>
    public void OnWriteFailed()
    {
        Refresh();
        if (Space is not null && _ofSpace == SmrDiskCondition.Healthy)
            _node.RecordIncident();
    }
}
