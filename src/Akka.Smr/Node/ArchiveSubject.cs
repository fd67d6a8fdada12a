using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Clients.Backups;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Node;

/// <summary>The group, region or cluster that an archive holds. A call that fails throws <see cref="SmrRejectedException"/>.</summary>
/// <param name="Target">Names the schedule.</param>
/// <param name="Roots">Returns the groups outside regions, and the coordinator groups, whose ids identify the history.</param>
/// <param name="Append">Takes a cut and writes its segment.</param>
internal sealed record ArchiveSubject(
    RestoreTarget Target, Func<IEnumerable<SmrClient>> Roots, Func<SegmentWriter, CancellationToken, Task> Append)
{
    /// <inheritdoc cref="BackupOptions.Except" />
    public IReadOnlyList<string> Except { get; private init; } = [];

    public string Kind => Target.IsRegion ? "region" : Target == ArchiveFolder.Cluster ? "cluster" : "group";

    public static ArchiveSubject OfGroup(SmrClient group) => new(new(group.Group, IsRegion: false), () => [group], async (segment, stop) =>
    {
        using var attempt = new BackupAttempt([group], new BackupOptions(), segment, stop);
        await attempt.CutTogether().ConfigureAwait(false);
        await segment.Write(attempt, new BackupManifest(UtcTicks: 0, Region: null, Plan: [], Groups: [])).ConfigureAwait(false);
    });

    public static ArchiveSubject OfRegion(Smr smr, string region) => new(
        new RestoreTarget(region, IsRegion: true), () => [smr.BackupRegions[region].Coordinator],
        (segment, stop) => new CombinedBackup(smr, new BackupOptions(), stop) { Segment = segment }.OfRegion(region, Stream.Null));

    public static ArchiveSubject OfCluster(Smr smr)
    {
        var options = new BackupOptions { Except = smr.Settings.Backup.Except };
        return new ArchiveSubject(
            ArchiveFolder.Cluster,
            () => smr.GroupsOutsideRegions.Except(options.Except).Select(smr.Client)
                .Concat(smr.BackupRegions.Keys.Except(options.Except).Select(region => smr.BackupRegions[region].Coordinator)),
            (segment, stop) => new CombinedBackup(smr, options, stop) { Segment = segment }.OfCluster(Stream.Null))
        {
            Except = options.Except,
        };
    }

    /// <summary>Returns the current <see cref="ArchiveSegment.History"/>, which is never zero.</summary>
    public async Task<uint> Identify(CancellationToken cancellationToken)
    {
        var groups = Roots().OrderBy(static group => group.Group, StringComparer.Ordinal);
        var ids = await Task.WhenAll(groups.Select(group => BackupSource.Identify(group, cancellationToken))).ConfigureAwait(false);
        return BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{Kind} {string.Join(' ', ids)}"))) | 1;
    }
}
