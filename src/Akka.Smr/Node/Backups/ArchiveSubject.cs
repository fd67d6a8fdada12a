using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Clients.Backups;
using Akka.Smr.Node.Rollouts;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Node.Backups;

/// <summary>The group, region or cluster that an archive holds. A call that fails throws <see cref="SmrRejectedException"/>.</summary>
/// <param name="Target">Names the schedule.</param>
/// <param name="Roots">Returns the groups outside regions, and the coordinator groups, whose ids identify the history.</param>
/// <param name="Append">Takes a cut and writes its segment.</param>
internal sealed record ArchiveSubject(
    RestoreTarget Target, Func<CancellationToken, Task<SmrClient[]>> Roots, Func<SegmentWriter, CancellationToken, Task> Append)
{
    /// <inheritdoc cref="BackupOptions.Except" />
    public IReadOnlyList<string> Except { get; private init; } = [];

    public string Kind => Target.IsRegion ? "region" : Target == ArchiveFolder.Cluster ? "cluster" : "group";

    public static ArchiveSubject OfGroup(SmrClient group) => new(new(group.Group, IsRegion: false), Only(group), async (segment, stop) =>
    {
        using var attempt = new BackupAttempt([group], new BackupOptions(), segment, stop);
        await attempt.CutTogether().ConfigureAwait(false);
        await segment.Write(attempt, new BackupManifest(UtcTicks: 0, Region: null, Plan: [], Groups: [])).ConfigureAwait(false);
    });

    public static ArchiveSubject OfRegion(Smr smr, string region) => new(
        new RestoreTarget(region, IsRegion: true), Only(smr.BackupRegions[region].Coordinator),
        (segment, stop) => new CombinedBackup(smr, new BackupOptions(), stop) { Segment = segment }.OfRegion(region, Stream.Null));

    public static ArchiveSubject OfCluster(Smr smr)
    {
        var options = new BackupOptions { Except = smr.Settings.Backup.Except };
        return new ArchiveSubject(
            ArchiveFolder.Cluster,
            async stop =>
            {
                var undeployed = await smr.Rollout.FindUndeployed(awaitsSlowNodes: false, stop).ConfigureAwait(false);
                var parts = ClusterInventory.Started(smr).Except(undeployed).Where(part => !options.Except.Contains(part.Name));
                return [.. parts.Select(part => ClusterInventory.RootOf(smr, part))];
            },
            (segment, stop) => new CombinedBackup(smr, options, stop) { Segment = segment }.OfCluster(Stream.Null))
        {
            Except = options.Except,
        };
    }

    /// <summary>Returns true if the archive has a group outside regions, or a region.</summary>
    public bool Includes(RestoreTarget part) => Target == ArchiveFolder.Cluster ? !Except.Contains(part.Name) : Target == part;

    /// <summary>Asks the leaders for the ids of the roots, and optionally about a segment.</summary>
    public async Task<ArchiveIdentity> Identify(ArchiveSegment? segment, CancellationToken cancellationToken)
    {
        var groups = (await Roots(cancellationToken).ConfigureAwait(false)).OrderBy(static group => group.Group, StringComparer.Ordinal);
        var replies = await Task.WhenAll(groups.Select(group => Ask(group, segment, cancellationToken))).ConfigureAwait(false);

        // A group may start before the cut, and a history without ids would be shared by all clusters.
        if (replies.Length == 0)
            throw new SmrRejectedException(SmrRejection.Unavailable, "This node runs no group or region that is to be archived.");
        var ids = Encoding.UTF8.GetBytes($"{Kind} {string.Join(' ', replies.Select(static reply => reply.Root.Group))}");
        return new ArchiveIdentity(
            BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(ids)) | 1,
            string.Join(' ', replies.Select(static reply => $"{reply.InCut.Group}:{reply.InCut.Token}")),
            Array.Exists(replies, static reply => reply.InCut.HasServed));
    }

    /// <summary>A region's coordinator group takes no part in a cut, so one of the shards answers for that.</summary>
    private static async Task<(BackupPart Root, BackupPart InCut)> Ask(SmrClient root, ArchiveSegment? segment, CancellationToken stop)
    {
        var reply = await BackupSource.Identify(root, segment, stop).ConfigureAwait(false);
        var smr = Smr.Get(root.System);
        if (smr.Names.RegionOf(root.Group) is not { } region)
            return (reply, reply);
        var scope = await smr.BackupRegions[region].Describe(stop).ConfigureAwait(false);
        return (reply, await BackupSource.Identify(scope.Shards[0], segment, stop).ConfigureAwait(false));
    }

    private static Func<CancellationToken, Task<SmrClient[]>> Only(SmrClient root) => _ => Task.FromResult<SmrClient[]>([root]);
}

/// <summary>The replies of the leaders of an archive's groups, and of one shard of each region.</summary>
/// <param name="History">The current <see cref="ArchiveSegment.History"/>, which is never zero.</param>
/// <param name="Terms">Their terms, for comparison.</param>
/// <param name="HasServed">True if one of them remembers the cut of the segment in question.</param>
internal sealed record ArchiveIdentity(uint History, string Terms, bool HasServed);
