using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.History.Erasure;

/// <summary>
/// Removes the copies of erased aggregates that replication leaves behind. An aggregate's events stay in the feed of each shard that has
/// hosted it, so all feeds are trimmed. A snapshot on each member then replaces its older snapshot and its log.
/// </summary>
internal sealed class Purger(RegionArchive archive, CancellationToken cancellation)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly List<string> _remaining = [];

    public async Task<PurgeReport> Run()
    {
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
            await Compact(shard).ConfigureAwait(false);
        }

        await archive.WaitUntil(static state => !state.Sweeping, cancellation).ConfigureAwait(false);
        await Compact(archive.Journal.Group).ConfigureAwait(false);
        return new PurgeReport(_remaining);
    }

    private Task<long> Trim(SmrClient shard, long upTo) =>
        RegionArchive.ValueOf(shard.Execute<long>(new PurgeFeed(upTo), cancellation), cancellation);

    /// <summary>Makes each member take a snapshot that covers all that is committed now.</summary>
    private async Task Compact(SmrClient group)
    {
        var known = await group.Status(cancellation).ConfigureAwait(false);
        var leader = known.Members.FirstOrDefault(member => member.Name == known.Leader)
            ?? throw new SmrRejectedException(SmrRejection.NoLeader, $"The group {group.Group} has no leader. Purge again later.");
        var status = await group.StatusOf(leader, cancellation).ConfigureAwait(false);
        var failures = await Task.WhenAll(status.Members.Select(member => Compact(group, member, status.LastLogIndex)))
            .ConfigureAwait(false);
        _remaining.AddRange(failures.OfType<string>());
    }

    private async Task<string?> Compact(SmrClient group, GroupMember member, long index)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(archive.Settings.Group.RequestTimeout);
        string? cause;
        try
        {
            while ((await group.StatusOf(member, timeout.Token).ConfigureAwait(false)).AppliedIndex < index)
                await Task.Delay(PollInterval, timeout.Token).ConfigureAwait(false);
            var taken = await group.TakeSnapshotOn(member, cancellation).ConfigureAwait(false);
            cause = taken.IsDone ? null : taken.Detail ?? "";
        }
        catch (Exception failure) when (failure is SmrRejectedException or OperationCanceledException)
        {
            cause = "It is unreachable or lags.";
        }

        cancellation.ThrowIfCancellationRequested();
        return cause is null
            ? null
            : $"The member {member.Name} of {group.Group} has taken no snapshot, and keeps its old data. {cause} Purge again when it is "
                + "up to date, or replace it and wipe its disk.";
    }
}
