using Akka.Event;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Consumers;

/// <summary>
/// Keeps a native consumer in its group until it is cancelled: it joins, sends heartbeats, and joins again for each rebalance. It runs
/// independently of the consumer's demand, so a slow consumer keeps its partitions.
/// </summary>
internal sealed class GroupSession
{
    private static readonly TimeSpan DrainPollInterval = TimeSpan.FromMilliseconds(50);

    private readonly TopicsGateway _gateway;
    private readonly string _topic;
    private readonly JoinGroup _join;
    private readonly Func<bool> _hasFailed;
    private readonly CancellationToken _cancellation;
    private volatile TaskCompletionSource<Assignment> _assigned;

    public GroupSession(
        TopicsGateway gateway, string topic, string group, string protocol, Func<bool> hasFailed, CancellationToken cancellation)
    {
        _hasFailed = hasFailed;
        (_gateway, _topic, _cancellation, _assigned) = (gateway, topic, cancellation, new(Continuations.In(gateway.System)));
        _join = new JoinGroup
        {
            Group = group,
            ClientId = gateway.System.Name,
            ClientHost = gateway.System.Provider.DefaultAddress.Host ?? "",
            SessionTimeoutMs = (int)gateway.Settings.SessionTimeout.TotalMilliseconds,
            RebalanceTimeoutMs = (int)(gateway.Settings.SessionTimeout + gateway.Settings.CommitTimeout).TotalMilliseconds,
            ProtocolType = ConsumerProtocol.Type,
            Protocols = { new NamedBytes { Name = protocol, Data = ConsumerProtocol.WriteSubscription(topic) } },
            RequiresMemberId = true,
        };
        Ended = Run();
    }

    /// <summary>Completes when the member has left. It does not fail.</summary>
    public Task Ended { get; }

    private TimeSpan HeartbeatInterval => TimeSpan.FromMilliseconds(Math.Min(_join.SessionTimeoutMs / 4, 3000));

    /// <summary>Waits for the current assignment, or throws why the session has ended.</summary>
    public Task<Assignment> Assigned() => _assigned.Task.WaitAsync(_cancellation);

    private async Task Run()
    {
        try
        {
            while (true)
                await RunGeneration().ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            _assigned.TrySetCanceled(_cancellation);
        }
        catch (Exception failure)
        {
            _assigned.TrySetException(failure);
        }

        // If this fails, the session expires instead.
        if (_join.Member.Length > 0)
            await _gateway.Group.Execute<Ack>(new LeaveGroup { Group = _join.Group, Member = _join.Member }).ConfigureAwait(false);
    }

    private async Task RunGeneration()
    {
        _cancellation.ThrowIfCancellationRequested();
        var topic = (await Retry(() => _gateway.Describe(_topic, withPartitions: false, _cancellation)).ConfigureAwait(false)).Topic;
        var joined = await Retry(() => _gateway.Consumers.Join(_join.Clone(), _cancellation)).ConfigureAwait(false);
        _join.Member = joined.Error == ErrorCode.UnknownMemberId ? "" : joined.Member;
        if (joined.Error is ErrorCode.MemberIdRequired or ErrorCode.UnknownMemberId)
            return;
        TopicException.ThrowIf(joined.Error, $"join the consumer group \"{_join.Group}\"");

        // Only the group's leader gets the members, so the others assign nothing.
        var assignor = new RangeAssignor(joined.Members);
        var counts = await CountPartitions(assignor).ConfigureAwait(false);
        var sync = new SyncGroup { Group = _join.Group, Member = joined.Member, Generation = joined.Generation };
        sync.Assignments.AddRange(assignor.Assign(counts));
        var synced = await Retry(() => _gateway.Consumers.Sync(sync, _cancellation)).ConfigureAwait(false);
        if (synced.Error != ErrorCode.None)
            return;

        using var revoked = new CancellationTokenSource();
        using var released = new CancellationTokenSource();
        var heartbeat = new Heartbeat { Group = _join.Group, Member = joined.Member, Generation = joined.Generation };
        var own = ConsumerProtocol.ReadAssignment(synced.Assignment).Where(one => one.Topic == _topic).Select(static one => one.Partition);
        var assignment = new Assignment(_gateway, topic, heartbeat, [.. own.Distinct()], revoked.Token, released.Token);
        _assigned.SetResult(assignment);
        try
        {
            do
                await _gateway.Clock.Delay(HeartbeatInterval, _cancellation).ConfigureAwait(false);
            while ((await Retry(() => _gateway.Execute<Ack>(heartbeat, _cancellation)).ConfigureAwait(false)).Error == ErrorCode.None
                && (await CountPartitions(assignor).ConfigureAwait(false)).SequenceEqual(counts));
        }
        finally
        {
            _assigned = new TaskCompletionSource<Assignment>(Continuations.In(_gateway.System));
            await _gateway.Clock.Cancel(revoked).ConfigureAwait(false);
            await Drain(assignment, heartbeat).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _gateway.Clock.Cancel(released).ConfigureAwait(false);
            await assignment.LastCommit.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Stays in the generation until the emitted records are committed, so that no other member works on them too.</summary>
    private async Task Drain(Assignment assignment, Heartbeat heartbeat)
    {
        var (clock, limit) = (_gateway.Clock, _gateway.Settings.CommitTimeout);
        for (var (deadline, beatAt) = (clock.Now + limit, clock.Now); !assignment.IsDrained && !_hasFailed();)
        {
            if (_gateway.System.WhenTerminated.IsCompleted)
                return;
            if (clock.Now >= deadline)
            {
                Logging.GetLogger(_gateway.System, this).Warning(
                    "A member of the consumer group {0} gives up its partitions of {1} after {2}, and its uncommitted records will be "
                    + "delivered again. Commit every record, also those that you skip, or raise akka.smr.topics.commit-timeout.",
                    _join.Group, _topic, limit);
                return;
            }

            if (clock.Now >= beatAt)
            {
                var reply = await _gateway.Group.Execute<Ack>(heartbeat).ConfigureAwait(false);
                if (reply is { IsDone: true, Value.Error: not (ErrorCode.None or ErrorCode.RebalanceInProgress) })
                    return;
                beatAt = reply.IsDone ? clock.Now + HeartbeatInterval : beatAt;
            }

            await clock.Delay(DrainPollInterval).ConfigureAwait(false);
        }
    }

    private Task<int[]> CountPartitions(RangeAssignor assignor) => Task.WhenAll(assignor.Topics.Select(async name =>
    {
        var details = await Retry(() => _gateway.Query<TopicDetails>(new DescribeTopic { Name = name }, _cancellation))
            .ConfigureAwait(false);
        return details.Topic?.Partitions ?? 0;
    }));

    private Task<T> Retry<T>(Func<Task<T>> call) => _gateway.Retry(call, _cancellation);
}
