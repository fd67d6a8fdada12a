using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>
/// Removes the log and the earlier states of one group from the files of its members and its standby replicas. A replica that fails a step
/// is left out of the later steps, and is reported.
/// </summary>
/// <param name="group">The group.</param>
/// <param name="patience">The time for which a step waits for a replica.</param>
/// <param name="standby">The replicas at the other site.</param>
/// <param name="findings">Gets the replicas that may keep data.</param>
/// <param name="cancellation">Cancels the purge.</param>
internal sealed class GroupPurge(
    SmrClient group, TimeSpan patience, StandbyReplicas standby, PurgeFindings findings, CancellationToken cancellation)
{
    private const string UpToDate = "Purge again when it is up to date, or replace it and wipe its disk.";
    private const string Unreachable = $"It is unreachable or lags. {UpToDate}";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly TaskClock _clock = new(group.System);
    private List<Replica> _replicas = [];
    private long _index;
    private string? _outdated;

    public SmrClient Group => group;

    /// <summary>After <see cref="FindMembers"/>, true if the group was restored, recovered or promoted.</summary>
    public bool HasForked { get; private set; }

    /// <summary>Finds the replicas that answer. Throws if one is outdated, because it would stop at the commands of a purge.</summary>
    public async Task FindMembers()
    {
        _replicas = [.. (await Members().ConfigureAwait(false)).Concat(standby.Of(group.Group)).Select(static one => new Replica(one))];
        await OnEach(replica => CatchUp(replica.Member, index: null)).ConfigureAwait(false);
        if (_outdated is { } node)
            throw new SmrRejectedException(SmrRejection.Unavailable, $"Cannot purge {group.Group}. {FeatureLevels.DescribeOutdated(node)}");
    }

    /// <summary>Makes each replica replace its log with a snapshot that covers all that is committed now.</summary>
    /// <param name="noOp">A command that changes nothing. Its index shows how far the log reaches.</param>
    public async Task TakeSnapshots(object noOp)
    {
        _index = await Append(noOp).ConfigureAwait(false);
        await OnEach(async replica => await CatchUp(replica.Member, _index).ConfigureAwait(false)
            ?? (await group.TakeSnapshotOn(replica.Member, cancellation).ConfigureAwait(false) is { IsDone: false } failed
                ? $"It has taken no snapshot: {failed.Detail} {UpToDate}"
                : null)).ConfigureAwait(false);

        // A replica deletes the records that a snapshot covers only after it has written a further one.
        var further = await Append(noOp).ConfigureAwait(false);
        await OnEach(replica => CatchUp(replica.Member, further)).ConfigureAwait(false);
    }

    /// <summary>Makes each replica remove what its snapshot has replaced from its files, and reports those that have not.</summary>
    public async Task PurgeFiles()
    {
        await OnEach(PurgeFiles).ConfigureAwait(false);
        var added = (await Members().ConfigureAwait(false))
            .ExceptBy(_replicas.Select(static one => one.Member.Name), static one => one.Name)
            .Select(static member => new Replica(member) { Obstacle = "It has joined during the purge. Purge again." });
        foreach (var replica in _replicas.Concat(added))
        {
            if (replica.Obstacle is { } obstacle)
                findings.Remains($"The member {replica.Member.Name} of {group.Group} keeps its old data. {obstacle}");
            if (replica.OtherPlugins.Length > 0)
                findings.AddPlugins(replica.OtherPlugins);
        }
    }

    /// <summary>The wait starts anew whenever the obstacle changes, because a replica reports its progress that way.</summary>
    private async Task<string?> PurgeFiles(Replica replica)
    {
        HashSet<string> seen = [];
        for (var started = _clock.Now; ; await _clock.Delay(PollInterval, cancellation).ConfigureAwait(false))
        {
            var result = await group.PurgeFilesOn(replica.Member, _index, cancellation).ConfigureAwait(false);
            if (result.Value is not FilesPurged purged)
                return $"{result.Detail} {UpToDate}";
            replica.OtherPlugins = purged.OtherPlugins;
            if (purged.Obstacle.Length == 0)
                return null;
            if (seen.Add(purged.Obstacle))
                started = _clock.Now;
            if (!purged.IsTransient || _clock.Now - started >= patience)
                return $"{purged.Obstacle} Purge again when that has changed.";
        }
    }

    /// <summary>Runs a step, which returns an obstacle or null, on all replicas that have had no obstacle so far.</summary>
    private async Task OnEach(Func<Replica, Task<string?>> step)
    {
        await Task.WhenAll(_replicas.Select(async replica => replica.Obstacle ??= await step(replica).ConfigureAwait(false)))
            .ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
    }

    /// <summary>Returns the members with data. A witness stores only hashes, and never applies an entry.</summary>
    private async Task<IEnumerable<GroupMember>> Members()
    {
        // A group that has just started, or has lost its leader, needs a moment for the election.
        for (var started = _clock.Now; ; await _clock.Delay(PollInterval, cancellation).ConfigureAwait(false))
        {
            var known = await group.Status(cancellation).ConfigureAwait(false);
            HasForked |= known.Origin is GroupOriginKind.Restore or GroupOriginKind.Recovery;
            if (known.Members.FirstOrDefault(member => member.Name == known.Leader) is { } leader)
                return (await group.StatusOf(leader, cancellation).ConfigureAwait(false)).Members.Where(static one => !one.IsWitness());
            if (_clock.Now - started >= patience)
                throw new SmrRejectedException(SmrRejection.NoLeader, $"The group {group.Group} has no leader. Purge again later.");
        }
    }

    private async Task<long> Append(object noOp)
    {
        var appended = group.Execute<object?>(noOp, cancellation);
        await appended.ValueOrThrow(cancellation).ConfigureAwait(false);
        return (await appended.ConfigureAwait(false)).Index;
    }

    /// <summary>Waits until a member has applied an entry and the rest of that entry's record. Returns why it has not, or null.</summary>
    /// <param name="member">The member.</param>
    /// <param name="index">The entry's index; null to wait only for an answer.</param>
    private async Task<string?> CatchUp(GroupMember member, long? index)
    {
        using var timeout = _clock.Timeout(patience, cancellation);
        try
        {
            var status = await Applied(index ?? 0).ConfigureAwait(false);
            if (FeatureLevels.IsOutdated(status))
                _outdated = member.Name;
            if (index is not null)
                await Applied(status.LastLogIndex).ConfigureAwait(false);
            return null;
        }
        catch (Exception failure) when (failure is SmrRejectedException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return Unreachable;
        }

        async Task<GroupStatus> Applied(long wanted)
        {
            while (true)
            {
                if (await group.StatusOf(member, timeout.Token).ConfigureAwait(false) is var status && status.AppliedIndex >= wanted)
                    return status;
                await _clock.Delay(PollInterval, timeout.Token).ConfigureAwait(false);
            }
        }
    }

    private sealed class Replica(GroupMember member)
    {
        public GroupMember Member => member;

        /// <summary>The reason why it may keep data, with the remedy; null while all steps have succeeded.</summary>
        public string? Obstacle { get; set; }

        /// <inheritdoc cref="FilesPurged.OtherPlugins" />
        public string OtherPlugins { get; set; } = "";
    }
}
