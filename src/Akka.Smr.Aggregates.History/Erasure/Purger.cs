using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.History.Erasure;

/// <summary>
/// Removes the copies of erased aggregates that replication leaves behind. An aggregate's events stay in the feed of each shard that has
/// hosted it, so all feeds are trimmed. A snapshot on each member then replaces its older snapshot and its log.
/// </summary>
internal sealed class Purger(RegionArchive archive, CancellationToken cancellation)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly List<string> _remaining = [];
    private SiteStatus? _sites;

    public async Task<PurgeReport> Run()
    {
        // The source of a handover keeps its copy of an aggregate for a while after the target has begun to serve it.
        var plan = await RegionArchive.ValueOf(archive.Smr.Region(archive.Settings.Name).Plan(cancellation), cancellation)
            .ConfigureAwait(false);
        _remaining.AddRange(plan.Handovers.Select(static handover =>
            $"Shard {handover.From} is handing slices over to shard {handover.To}, and may keep a copy. Purge again afterwards."));
        var shards = await archive.Shards(cancellation).ConfigureAwait(false);
        var ends = await archive.WaitUntilCurrent(shards, cancellation).ConfigureAwait(false);

        // A feed is trimmed in chunks. This closes the chunk at each end, which may by now have later events that must be archived too.
        foreach (var (number, end) in ends)
            await Trim(shards[number], end).ConfigureAwait(false);
        var archived = await archive.WaitUntilCurrent(shards, cancellation).ConfigureAwait(false);
        foreach (var (number, shard) in shards)
        {
            if (archived.TryGetValue(number, out var last))
                await RegionArchive.Release(shard, last, cancellation).ConfigureAwait(false);
            var end = ends.GetValueOrDefault(number);
            if (await Trim(shard, end).ConfigureAwait(false) is var first && first <= end)
                _remaining.Add(
                    $"The feed of {shard.Group} keeps the events from {first} on for a named subscription. Let the subscription pass "
                    + $"event {last}, or remove it, and purge again.");

            // A snapshot contains the replies and events of the last entries, as a part of the digest.
            await Task.WhenAll(Enumerable.Range(0, DigestChain.MaxSavedEntries).Select(_ => Trim(shard, 0))).ConfigureAwait(false);
            await Compact(shard, new PurgeFeed(0)).ConfigureAwait(false);
        }

        await archive.WaitUntil(static state => !state.Sweeping, cancellation).ConfigureAwait(false);
        await Compact(archive.Journal.Group, new Sweep()).ConfigureAwait(false);
        return new PurgeReport(_remaining);
    }

    private Task<long> Trim(SmrClient shard, long upTo) =>
        RegionArchive.ValueOf(shard.Execute<long>(new PurgeFeed(upTo), cancellation), cancellation);

    /// <summary>Makes each member replace its log with a snapshot that covers all that is committed now.</summary>
    /// <param name="group">The group.</param>
    /// <param name="noOp">A command that changes nothing. Its index shows how far the log reaches.</param>
    private async Task Compact(SmrClient group, object noOp)
    {
        var index = await Append().ConfigureAwait(false);
        var known = await group.Status(cancellation).ConfigureAwait(false);
        var leader = known.Members.FirstOrDefault(member => member.Name == known.Leader)
            ?? throw new SmrRejectedException(SmrRejection.NoLeader, $"The group {group.Group} has no leader. Purge again later.");
        List<GroupMember> members =
            [.. (await group.StatusOf(leader, cancellation).ConfigureAwait(false)).Members, .. await CopiesOf(group).ConfigureAwait(false)];
        var causes = await Task.WhenAll(members.Select(member => TakeSnapshot(group, member, index))).ConfigureAwait(false);

        // A replica deletes the records that a snapshot covers only after it has written a further one.
        index = await Append().ConfigureAwait(false);
        foreach (var (member, failure) in members.Zip(causes))
        {
            if ((failure ?? await CatchUp(group, member, index).ConfigureAwait(false)) is { } cause)
                _remaining.Add(
                    $"The member {member.Name} of {group.Group} keeps its old data. {cause} Purge again when it is up to date, or replace "
                    + "it and wipe its disk.");
        }

        async Task<long> Append()
        {
            var appended = group.Execute<object?>(noOp, cancellation);
            await RegionArchive.ValueOf(appended, cancellation).ConfigureAwait(false);
            return (await appended.ConfigureAwait(false)).Index;
        }
    }

    /// <summary>Returns the cause of a failure, or null.</summary>
    private async Task<string?> TakeSnapshot(SmrClient group, GroupMember member, long index) =>
        await CatchUp(group, member, index).ConfigureAwait(false)
        ?? (await group.TakeSnapshotOn(member, cancellation).ConfigureAwait(false) is { IsDone: false } failed
            ? $"It has taken no snapshot: {failed.Detail}"
            : null);

    /// <summary>Waits until a member has applied an entry and the rest of that entry's record. Returns why it has not, or null.</summary>
    private async Task<string?> CatchUp(SmrClient group, GroupMember member, long index)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(archive.Settings.Group.RequestTimeout);
        try
        {
            await Applied((await Applied(index).ConfigureAwait(false)).LastLogIndex).ConfigureAwait(false);
            return null;
        }
        catch (Exception failure) when (failure is SmrRejectedException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return "It is unreachable or lags.";
        }

        async Task<GroupStatus> Applied(long wanted)
        {
            while (true)
            {
                if (await group.StatusOf(member, timeout.Token).ConfigureAwait(false) is var status && status.AppliedIndex >= wanted)
                    return status;
                await Task.Delay(PollInterval, timeout.Token).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns the replicas of a group at the standby site. Reports the nodes there that may have one and do not answer.</summary>
    private async Task<IEnumerable<GroupMember>> CopiesOf(SmrClient group)
    {
        if (archive.Site.Role == SiteRole.None)
            return [];
        if (_sites is null)
        {
            _sites = await archive.Smr.Site.Status(cancellation).ConfigureAwait(false);
            _remaining.AddRange(_sites.Nodes.Where(node => node.Site != _sites.Site && node.Role != SiteRole.Standby).Select(static node =>
                $"The node {node.Name} of the site {node.Site} keeps its old data. Purge again when it runs as a standby."));
        }

        var names = _sites.Groups.FirstOrDefault(copy => copy.Group == group.Group)?.Replicas ?? [];
        return _sites.Nodes.Where(node => names.Contains(node.Name)).Select(static node => new GroupMember(node.Name, node.Address, ""));
    }
}
