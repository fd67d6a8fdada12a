using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// The table of contents of a backup in format 2. It is stored as JSON at the end of the file, so the property names of these records are
/// part of the format.
/// </summary>
/// <param name="UtcTicks">The time at which the backup was taken.</param>
/// <param name="Region">The region's name; null for a single group, and <see cref="Cluster"/> for a cluster.</param>
/// <param name="Plan">The region's own description of its shards; empty for a single group or a cluster.</param>
/// <param name="Groups">The groups, in the order of their data.</param>
internal sealed record BackupManifest(long UtcTicks, string? Region, byte[] Plan, IReadOnlyList<ManifestGroup> Groups)
{
    /// <summary>Marks the backup of a cluster. Without a region, version 1.1.0 would restore its first group under any name.</summary>
    public const string Cluster = "*";

    private static readonly JsonSerializerOptions Json = new(ReflectedJson.Options)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>The plans of the other regions in the backup, by name; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, byte[]>? OtherPlans { get; init; }

    /// <summary>See <see cref="BackupInfo.Omitted"/>; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Omitted { get; init; }

    /// <summary>See <see cref="BackupInfo.SilentNodes"/>; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? SilentNodes { get; init; }

    /// <summary>The groups that belong to no region, in the backup of a region or a cluster; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? GroupsOutsideRegions { get; init; }

    /// <summary>The <c>archive-interval</c> of a segment's writer; 0 in a backup, and before version 1.3.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ArchiveIntervalTicks { get; init; }

    /// <summary>Returns the region of a shard in this backup; null for any other group.</summary>
    public string? RegionOf(string group) =>
        GroupsOutsideRegions?.Contains(group) != true && group.Split('.') is [var region, _] && PlanOf(region) is not null ? region : null;

    /// <summary>Lists the regions and the other groups, for messages.</summary>
    public string ListContents() => string.Join(
        ", ",
        Groups.Select(group => RegionOf(group.Name) is { } region ? $"the region \"{region}\"" : $"the group \"{group.Name}\"").Distinct())
        + (SilentNodes is null ? "" : $" (it may lack parts, because {string.Join(", ", SilentNodes)} did not answer during the backup)");

    /// <summary>Returns the plan of a region; null if the backup does not have that region.</summary>
    public byte[]? PlanOf(string region) => region == Region ? Plan : OtherPlans?.GetValueOrDefault(region);

    /// <summary>Returns the regions, and the groups outside them.</summary>
    public HashSet<RestoreTarget> Parts() => [.. Groups.Select(PartOf)];

    /// <summary>Returns true if this cut is recent enough to be restored for a later time.</summary>
    public bool StandsFor(DateTimeOffset time, TimeSpan archiveInterval) =>
        time.UtcTicks - Groups.Min(static group => group.ReadHeader().UtcTicks) <= 2 * archiveInterval.Ticks;

    /// <summary>Returns true if another file has the same or a later state of every region and group in this one.</summary>
    public bool Precedes(BackupManifest other) => Precedes(other, Parts());

    /// <summary>Like <see cref="Precedes(BackupManifest)"/>, but ignores the regions and groups that the other file lacks.</summary>
    public bool PrecedesWhereShared(BackupManifest other) => Precedes(other, Parts().Intersect(other.Parts()));

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, Json);

    /// <summary>Throws <see cref="InvalidDataException"/> for bytes that <see cref="Encode"/> did not write.</summary>
    public static BackupManifest Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return JsonSerializer.Deserialize<BackupManifest>(bytes, Json) is { Groups.Count: > 0 } manifest
                && manifest.Groups.All(static group => group is not null)
                ? manifest
                : throw BackupBlock.Corrupt("its manifest lists no group");
        }
        catch (JsonException malformed)
        {
            throw new InvalidDataException(
                $"Cannot read the backup's manifest. A newer version of Akka.Smr may have written it. {malformed.Message}", malformed);
        }
    }

    public BackupInfo Describe(string id, int format, long fileBytes) => new()
    {
        Id = id,
        Format = format,
        Region = Region == Cluster ? null : Region,
        IsOfCluster = Region == Cluster,
        Omitted = Omitted ?? [],
        SilentNodes = SilentNodes ?? [],
        TakenAt = new DateTimeOffset(Math.Clamp(UtcTicks, 0, DateTime.MaxValue.Ticks), TimeSpan.Zero),
        FileBytes = fileBytes,
        Groups = [.. Groups.Select(group => group.Describe() with { Region = RegionOf(group.Name) })],
    };

    private RestoreTarget PartOf(ManifestGroup group) =>
        RegionOf(group.Name) is { } region ? new(region, IsRegion: true) : new(group.Name, IsRegion: false);

    private bool Precedes(BackupManifest other, IEnumerable<RestoreTarget> required)
    {
        var pairs = Groups.Join(
                other.Groups, static own => own.Name, static later => later.Name,
                (own, later) => (Part: PartOf(own), Own: own.ReadHeader(), Later: later.ReadHeader()))
            .Where(static pair => pair.Own.Snapshot.Group.Id == pair.Later.Snapshot.Group.Id).ToList();
        return !required.Except(pairs.Select(static pair => pair.Part)).Any()
            && pairs.TrueForAll(static pair => PositionOf(pair.Own).CompareTo(PositionOf(pair.Later)) <= 0);

        static (long, long) PositionOf(BackupHeader header) => (header.Snapshot.Group.Epoch, header.Last.Value);
    }
}

/// <summary>The manifest's entry for one group; see <see cref="GroupBackupInfo"/>.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Header">An encoded <see cref="BackupHeader"/>.</param>
/// <param name="Term">The term of the last entry.</param>
/// <param name="IsConfirmed">True if a leader confirmed the last index.</param>
/// <param name="LastEvent">A lower bound for the last event.</param>
/// <param name="Snapshot">The bytes of the snapshot.</param>
/// <param name="Log">The entries after the snapshot, in <see cref="Raft.Log.EntryCodec"/> format.</param>
/// <param name="Events">The full chunks of the feed, in <see cref="BackupChunk"/> format.</param>
internal sealed record ManifestGroup(
    string Name, byte[] Header, long Term, bool IsConfirmed, long LastEvent,
    BackupSection Snapshot, BackupSection Log, BackupSection Events)
{
    /// <summary>The number of the first chunk in <see cref="Events"/>.</summary>
    public long FirstChunk { get; init; }

    /// <summary>The number of chunks in <see cref="Events"/>.</summary>
    public long Chunks { get; init; }

    /// <summary>The pages of a state on disk, each after its length (int32); null for a state in memory.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BackupSection? Tables { get; init; }

    /// <summary>The receipts that follow <see cref="Log"/> and cover its last commands, in the same format; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BackupSection? Receipts { get; init; }

    /// <summary>True if a segment of an archive has only the entries after its parent. The header's snapshot is that position.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsIncrement { get; init; }

    /// <summary>An encoded <see cref="LogAncestry"/>; null before version 1.2.0. An increment has only its own terms.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public byte[]? Ancestry { get; init; }

    public BackupHeader ReadHeader() => BackupHeader.Read(Header, out _);

    public LogEnd ReadEnd()
    {
        var header = ReadHeader();
        return new LogEnd(header.Snapshot.Group, new(header.Last, new(Term)), LogAncestry.Read(Ancestry), header.UtcTicks);
    }

    public GroupBackupInfo Describe()
    {
        var header = ReadHeader();
        return new GroupBackupInfo
        {
            Group = Name,
            SnapshotIndex = header.Snapshot.Id.Index.Value,
            Index = header.Last.Value,
            Term = Term,
            IsConfirmed = IsConfirmed,
            SnapshotBytes = Snapshot.Bytes + (Tables?.Bytes ?? 0),
            LogBytes = Log.Bytes,
            EventBytes = Events.Bytes,
            LastEvent = LastEvent,
        };
    }
}

/// <summary>A sequence of bytes in a backup.</summary>
/// <param name="Offset">The position of its first block in the file.</param>
/// <param name="Bytes">Its length before compression.</param>
internal sealed record BackupSection(long Offset, long Bytes);
