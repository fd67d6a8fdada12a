using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>Collects the sentences of a <see cref="PurgeReport"/>.</summary>
internal sealed class PurgeFindings
{
    private readonly List<string> _remaining = [];
    private readonly List<string> _outOfReach = [];

    public string? FirstRemaining => _remaining.FirstOrDefault();

    /// <summary>Adds a copy that a later purge can remove.</summary>
    public void Remains(string sentence) => _remaining.Add(sentence);

    /// <summary>Adds persistence plugins of which a purge can only delete the rows.</summary>
    public void AddPlugins(string classes) => _outOfReach.Add(
        $"The rows in {classes} are deleted, but that database may keep their bytes in its dead rows, its log, its standbys and its own "
        + "backups. Remove them with the database's tools, such as VACUUM FULL. Without a backup directory, a restore of the "
        + "database brings the aggregates back.");

    /// <summary>Adds a store into which the region's events are exported, and those filled from it, which are null if unknown.</summary>
    public void AddCopy(string store, List<string>? derived)
    {
        const string Remedy = "Remove them there, from its backups, and from its readers.";
        _outOfReach.Add($"The {store} has received the region's events, and may keep those of erased aggregates. {Remedy}");
        _outOfReach.AddRange(
            derived?.Select(other => $"The {other} has records that Process has derived from the {store}. {Remedy}")
            ?? [$"Process may have filled other topics from the {store}. To list them, purge on a node that reaches that topic."]);
    }

    public void AddUnavailableTopics(string group) => _outOfReach.Add(
        $"The group \"{group}\" is unavailable, and a retired export may have filled its topics. To list them, purge again.");

    /// <summary>Adds the exports whose subscriptions a fork may have lost.</summary>
    public void AddFork(string region) => _outOfReach.Add(
        $"The region \"{region}\" was restored, recovered or promoted, and has no record of an export that ran only in the lost part of "
        + "its history. If there was one, its topic or audit trail may keep the data.");

    /// <summary>Adds the shards that only a lost history had. No plan lists them, so no node erases them.</summary>
    public void AddRejoinedSite(string site) => _outOfReach.Add(
        $"The site {site} has rejoined after a fork. If that fork has lost a split or a move to disk, its nodes keep the new shard or "
        + "table file. Unless they were wiped since, wipe them one at a time while the site is the standby.");

    /// <summary>Adds standby nodes that run no replica of a group, and of which no setting says whether they have one.</summary>
    public void AddUnlistedReplicas(string group, IEnumerable<string> nodes) => _outOfReach.Add(
        $"The standby lists no members of {group}, and runs no replica of it on {string.Join(", ", nodes)}. If such a node has stored "
        + "one, start it and purge again.");

    /// <summary>Adds the copies that handovers and moves may have made, given a region's plans before and after the purge.</summary>
    public void AddPlacement(RegionSettings region, RegionPlan before, RegionPlan after)
    {
        // The source of a handover keeps its copy of an aggregate for a while after the target has begun to serve it.
        var handovers = before.Handovers.Concat(after.Handovers).Select(static handover => (handover.From, handover.To))
            .Concat(before.Slices.Zip(after.Slices).Where(static owners => owners.First != owners.Second));
        foreach (var (from, to) in handovers.Distinct())
            Remains(
                $"Shard {from} is handing slices over to shard {to}, and may keep a copy. Purge again when the region \"{region.Name}\" "
                + "has no handover.");

        // A node that gets a shard back keeps its earlier replica, which is no member yet and will not be erased.
        foreach (var shard in after.Groups.Where(static group => group is { Number: > 0, HasMoved: true, Joining: not null }))
            Remains($"{shard.Joining} is joining {region.Name}.{shard.Number}, and may keep an earlier copy. Purge again after that move.");
        if (after.Groups.Any(static group => group is { Number: > 0 } and ({ HasMoved: true } or { Leaving: not null })))
            _outOfReach.Add(
                $"Replicas of the region \"{region.Name}\" have moved. A running node deletes a replica that has left it after "
                + "erase-after. Purge again after that time, and wipe the disk of a node that was removed.");
        if (after.AbandonedShards.Count > 0)
            _outOfReach.Add(
                $"A fork of the region \"{region.Name}\" has abandoned the shards {string.Join(", ", after.AbandonedShards)}, which no "
                + "purge reaches. Unless the nodes that had them were wiped since, replace and wipe them one at a time.");
    }

    /// <param name="region">The region's settings.</param>
    /// <param name="directory">The backup directory that records the erasures; empty for none.</param>
    /// <param name="hasUnrecorded">True if some erasures may be from below <see cref="Feature.Erasure"/>.</param>
    public PurgeReport Report(RegionSettings region, string directory, bool hasUnrecorded = false) => new(_remaining)
    {
        OutOfReach =
        [
            $"Earlier backups and exports of the region \"{region.Name}\""
                + (region.History.Length > 0 ? $" and of the journal \"{region.History}\"" : "")
                + " keep the data. Delete every one that was started before a complete purge. The archive of their log, if there is one, "
                + "keeps the data too: delete its whole folder after a complete purge, and it starts anew. "
                + DescribeRestore(region.Name, directory, hasUnrecorded),
            .. _outOfReach.Distinct(),
            "Former members, and the free blocks and snapshots of a file system, may keep the data. Wipe or encrypt those disks. "
                + "If the aggregates were migrated into the region, delete them from their former journal and snapshot store.",
        ],
    };

    private static string DescribeRestore(string region, string directory, bool hasUnrecorded)
    {
        const string Remedy = "Keep their ids, and erase them again.";
        if (directory.Length == 0)
            return $"Without a backup directory, a restore brings the aggregates back. {Remedy}";
        var files = $"keep the files {region}.erased-* in \"{directory}\".";
        return hasUnrecorded
            ? $"A restore brings back the aggregates that were erased below feature level {Feature.Erasure.Level}. {Remedy} For the "
                + $"others, {files}"
            : $"A restore erases the aggregates again, so {files}";
    }
}
