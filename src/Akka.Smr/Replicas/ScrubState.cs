using System.Collections.Immutable;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Scrubbing;

namespace Akka.Smr.Replicas;

/// <summary>A replica's scrubs and their unrepaired findings. It outlives an incarnation, because repairing tables ends that.</summary>
internal sealed class ScrubState(GroupSettings settings, TimeSpan startedAt)
{
    /// <summary>The first scrub and the retry of a failed one start within this time, so a node that restarts daily is scrubbed.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromHours(1);

    // A repair that takes more attempts is reported as a failure, although the attempts continue.
    private const int ExpectedAttempts = 5;

    /// <summary>The running or the last scrub; null before the first.</summary>
    public SmrScrubStatus? Last { get; set; }

    /// <summary>The start of the next scheduled scrub.</summary>
    public TimeSpan DueAt { get; set; } = startedAt + ShortDelayOf(settings);

    /// <summary>The end of the last scrub that has checked everything, or the replica's start.</summary>
    public TimeSpan CompletedAt { get; set; } = startedAt;

    /// <summary>The defects whose repair is not verified yet.</summary>
    public ImmutableList<StorageDefect> Defects { get; set; } = [];

    /// <summary>The number of times that their remedies have been applied.</summary>
    public int Attempts { get; set; }

    public StorageParts DefectiveParts => Defects.Aggregate(StorageParts.None, static (parts, defect) => parts | defect.Part);

    public bool IsRepairing => !Defects.IsEmpty && settings.Repair && Attempts <= ExpectedAttempts;

    /// <summary>See <see cref="SmrStorageStatus.Repair"/>.</summary>
    public string? Repair => IsRepairing ? $"{Summary} The replica is replacing that data." : null;

    /// <summary>See <see cref="SmrStorageStatus.Corruption"/>.</summary>
    public string? Corruption => Defects.IsEmpty || IsRepairing ? null
        : !settings.Repair ? $"{Summary} It is not repaired, because repair is off. Take a backup, and replace this member."
        : $"{Summary} The repair has not succeeded so far. Events and tables need another healthy member, and the data of other "
            + "persistent actors has no copy. If this lasts, take a backup, and replace this member.";

    private string Summary => string.Join(' ', Defects.DistinctBy(static defect => defect.Part).Select(static defect => defect.Text));

    /// <summary>Returns a delay that differs between groups and between members, so that they do not all read at once.</summary>
    public static TimeSpan ShortDelayOf(GroupSettings settings) => (settings.ScrubInterval < Soon ? settings.ScrubInterval : Soon)
        * (0.25 + (0.75 * MemberNames.IdOf($"{settings.Name}:{settings.NodeName}").Value / long.MaxValue));

    public bool IsOverdue(TimeSpan now) =>
        settings.ScrubInterval > TimeSpan.Zero && now - CompletedAt > (2 * settings.ScrubInterval) + Soon;
}
