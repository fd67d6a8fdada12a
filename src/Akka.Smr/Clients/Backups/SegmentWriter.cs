using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Clients.Backups;

/// <summary>Appends one cut to a history of an archive.</summary>
/// <param name="folder">The archive.</param>
/// <param name="history">See <see cref="ArchiveSegment.History"/>.</param>
/// <param name="head">The history's newest segment; null for none.</param>
/// <param name="interval">The schedule's <c>archive-interval</c>.</param>
/// <param name="cancellationToken">Cancels the write.</param>
internal sealed class SegmentWriter(
    ArchiveFolder folder, uint history, ArchiveSegment? head, TimeSpan interval, CancellationToken cancellationToken)
{
    // The search for deleted files lists the whole history.
    private const int MaxSegmentsPerCheck = 32;
    private const int MaxSecondsPerCheck = 600;

    // The segment that is continued. Null if there is none or it is unusable, so that all groups are copied.
    private readonly BackupManifest? _parent =
        head is null || (IsCheckDue(folder, head, interval) && ArchiveHistory.IsBroken(folder, history)) ? null : folder.ManifestOf(head);

    /// <summary>True if the archive has no segment yet, in any history.</summary>
    public bool StartsArchive { get; } = head is null && folder.Segments().Count == 0;

    /// <inheritdoc cref="ArchiveSegment.IsFinal" />
    public bool IsFinal { get; init; }

    /// <summary>The last time at which the logs were seen to end with the previous cut; null if they were not.</summary>
    public DateTimeOffset? IdleAt { get; init; }

    /// <summary>The new segment, once it is stored.</summary>
    public ArchiveSegment? Written { get; private set; }

    /// <summary>The reason why the times since the previous segment cannot be restored; null if they can.</summary>
    public string? Gap { get; private set; }

    private Dictionary<string, ManifestGroup>? Parent => field ??= _parent?.Groups.ToDictionary(static group => group.Name);

    public ArchivePosition PositionOf(string name, Guid attempt)
    {
        var id = Convert.ToUInt32(IdOf(attempt), 16);
        ArchivePosition position = Parent?.GetValueOrDefault(name) is { } group && group.ReadEnd() is var end
            ? new(history, end.Group, end.Last, group.ReadHeader().ClusterTimeTicks, id, end.Fingerprint.TermHash)
            : new(history, Segment: id);
        return position with { IsFinal = IsFinal };
    }

    /// <summary>Stores the data of an attempt that has fixed its cut, or throws <see cref="ForeignArchiveException"/>.</summary>
    public async Task<BackupInfo> Write(BackupAttempt attempt, BackupManifest contents)
    {
        if (attempt.Sources.Any(static source => source.ContradictsArchive))
            throw new ForeignArchiveException();
        foreach (var source in attempt.Sources)
            source.RetainOnFollowers();
        var ticks = attempt.Sources.Max(static source => source.Header.UtcTicks) + TimeSpan.TicksPerMillisecond - 1;
        var time = new DateTimeOffset(ticks - (ticks % TimeSpan.TicksPerMillisecond), TimeSpan.Zero);
        Gap = head is null ? null : FindGap(attempt.Sources, contents, time);
        var segment = new ArchiveSegment(
            history, (head?.Number ?? 0) + 1, time, IdOf(attempt.Id), Parent is null ? ArchiveSegment.NoParent : head!.Id,
            FollowsGap: Gap is not null)
        {
            IsFinal = IsFinal,
        };
        contents = contents with { ArchiveIntervalTicks = interval.Ticks };
        var info = await folder.Write(segment, stream => attempt.Write(stream, contents), cancellationToken).ConfigureAwait(false);
        Written = segment;
        return info;
    }

    private static string IdOf(Guid attempt) => attempt.ToString("N")[..ArchiveSegment.IdDigits];

    /// <summary>A folder that is deleted during an upload keeps one segment, without its parent.</summary>
    private static bool IsCheckDue(ArchiveFolder folder, ArchiveSegment head, TimeSpan interval) =>
        head.Number % Math.Clamp((int)(MaxSecondsPerCheck / interval.TotalSeconds), 1, MaxSegmentsPerCheck) == 0
        || !folder.Segments(ArchiveSegment.PrefixOf(head.History, head.Number - 1)).Exists(head.Continues);

    /// <summary>A single group needs every entry. Several groups are restored to the earlier cut, which must be recent.</summary>
    private string? FindGap(IReadOnlyList<BackupSource> sources, BackupManifest contents, DateTimeOffset time)
    {
        if (Parent is null)
            return "an earlier file is missing or corrupt, which may affect earlier times too";
        if (sources.Any(source => Parent.ContainsKey(source.Group) && source.Archived!.Group != source.Header.Snapshot.Group))
            return "a group was recovered or restored";
        if (contents.Region is null)
            return sources[0].IsIncrement ? null : "the leader has trimmed that part of its log, or changed results were accepted";
        return _parent!.StandsFor(time, interval) || time - IdleAt <= 2 * interval
            ? null
            : "no cut of these groups was taken for more than twice archive-interval, or the leaders' clocks differ";
    }
}

/// <summary>The archive ends with an entry that this cluster's log contradicts.</summary>
internal sealed class ForeignArchiveException : Exception;
