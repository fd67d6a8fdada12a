using Akka.Smr.Model.Settings;
using Akka.Smr.Observability;
using Akka.Smr.Storage.Scrubbing;

namespace Akka.Smr.Replicas;

/// <summary>Combines a replica's repairs, scrubs, disk and memory for its status and its metrics. It outlives an incarnation.</summary>
internal sealed class StorageHealth
{
    private readonly ReplicaContext _host;
    private long _corruptions;
    private long _repairs;

    public StorageHealth(ReplicaContext host)
    {
        (_host, Disk, Scrubs) = (host, new DiskHealth(host), new ScrubState(host.Settings, host.Clock));
        Memory = new MemoryHealth(host);
        host.Metrics.Storage = ReadMetrics;
    }

    public DiskHealth Disk { get; }

    public MemoryHealth Memory { get; }

    public ScrubState Scrubs { get; }

    /// <summary>Describes the repair of corruption that was found at a start; null if none is in progress.</summary>
    public string? Repair { get; private set; }

    /// <summary>See <see cref="SmrStorageStatus.Impairment"/>. Corrupt tables count, because only a follower replaces them.</summary>
    public int Impairment =>
        Disk.Condition == SmrDiskCondition.Full ? 3
        : Scrubs.DefectiveParts.HasFlag(StorageParts.Tables) ? 2
        : Disk.Condition == SmrDiskCondition.Healthy ? 0
        : 1;

    /// <summary>Sets <see cref="Repair"/>. Only the first call of a repair counts a corruption.</summary>
    public void BeginRepair(string description, bool isCorruption = true)
    {
        if (Repair is null && isCorruption)
            OnCorruptionFound();
        Repair = description;
    }

    /// <summary>Ends that repair, if there is one.</summary>
    public void EndRepair()
    {
        if (Repair is not null)
            OnRepaired();
        Repair = null;
    }

    public void OnCorruptionFound()
    {
        _corruptions++;
        Disk.OnCorruption();
    }

    public void OnRepaired() => _repairs++;

    public SmrStorageStatus Describe()
    {
        Disk.Refresh();
        Memory.Refresh();
        var isRepairing = Scrubs.IsRepairing && (_host.Health.Fault == ReplicaFault.None || _host.TableDamage is not null);
        return new SmrStorageStatus
        {
            Repair = Repair ?? Scrubs.Repair,
            Corruption = Scrubs.Corruption,
            Corruptions = _corruptions,
            Repairs = _repairs,
            Disk = Disk.Condition,
            DiskWarning = Disk.Warning,
            MemoryWarning = Memory.Warning,
            IsMemoryFull = Memory.IsFull,
            Scrub = isRepairing && Scrubs.Last is { } last ? last with { IsRunning = true } : Scrubs.Last,
            WriteTime = Disk.Writes.Average,
            Impairment = Impairment,
        };
    }

    /// <summary>Runs on a listener's thread.</summary>
    private StorageMetrics ReadMetrics()
    {
        var space = Disk.Measure();
        return new StorageMetrics(_corruptions, _repairs, Problems(), space?.Free, space?.Total);
    }

    private IEnumerable<string> Problems()
    {
        if (Repair is not null || Scrubs.IsRepairing)
            yield return "repairing";
        else if (!Scrubs.Defects.IsEmpty)
            yield return "corrupt";
        if (Scrubs.IsOverdue(_host.Clock))
            yield return "scrub_overdue";
        if (Disk.Condition is not SmrDiskCondition.Healthy and var condition)
            yield return $"disk_{SettingsReader.KeyOf(condition)}";
        if (Memory.IsLow)
            yield return Memory.IsFull ? "memory_full" : "memory_low";
    }
}
