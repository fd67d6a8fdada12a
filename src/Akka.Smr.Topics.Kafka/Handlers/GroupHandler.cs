using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Kafka.Configs;
using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;
using static Akka.Smr.Topics.Kafka.Handlers.Responses;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Serves the requests of consumer groups. The state machine is the coordinator, so any node serves any group.</summary>
internal sealed class GroupHandler(ListenerContext listener, ConnectionOrigin origin, string host, CancellationToken disconnected)
{
    // A member then looks for the coordinator again, and keeps its generation.
    private const KafkaError Retry = KafkaError.NotCoordinator;

    private TopicsGateway Topics => listener.Topics;

    public async Task<JoinGroupResponse> Join(JoinGroupRequest request, RequestHeader header)
    {
        var command = new JoinGroup
        {
            Group = request.Group,
            Member = request.Member,
            Instance = request.Instance,
            SessionTimeoutMs = request.SessionTimeoutMs,
            RebalanceTimeoutMs = request.RebalanceTimeoutMs,
            ProtocolType = request.ProtocolType,
            Protocols = { request.Protocols.Select(Wrap) },
            ClientId = header.ClientId,
            ClientHost = host,
            RequiresMemberId = header.Version >= 4,
            Origin = origin.Value,
        };
        var joined = await Topics.Consumers.Join(command, disconnected)
            .Or(Retry, (error, _) => new Joined { Error = error, Member = request.Member }).ConfigureAwait(false);
        ReportLimit(request.Group, joined.Error);
        var hasJoined = joined.Error == ErrorCode.None;
        return new(
            ThrottleMs: 0, origin.Translate(joined.Error, Retry), hasJoined ? joined.Generation : -1,
            hasJoined ? request.ProtocolType : null, joined.Protocol, joined.Leader, joined.Member,
            [.. joined.Members.Select(static member => new JoinedMember(member.Name, NullIfEmpty(member.Instance), member.Data.Memory))]);
    }

    public async Task<SyncGroupResponse> Sync(SyncGroupRequest request)
    {
        var command = new SyncGroup
        {
            Group = request.Group,
            Generation = request.Generation,
            Member = request.Member,
            Instance = request.Instance,
            ProtocolType = request.ProtocolType ?? "",
            Protocol = request.Protocol ?? "",
            Assignments = { request.Assignments.Select(Wrap) },
        };
        var synced = await Topics.Consumers.Sync(command, disconnected)
            .Or(Retry, static (error, _) => new Synced { Error = error }).ConfigureAwait(false);
        return new(ThrottleMs: 0, (KafkaError)synced.Error, request.ProtocolType, request.Protocol, synced.Assignment.Memory);
    }

    public async Task<HeartbeatResponse> Heartbeat(HeartbeatRequest request)
    {
        var command =
            new Heartbeat { Group = request.Group, Generation = request.Generation, Member = request.Member, Instance = request.Instance };
        return new(ThrottleMs: 0, await Execute(command).ConfigureAwait(false));
    }

    public async Task<LeaveGroupResponse> Leave(LeaveGroupRequest request)
    {
        // Each member takes a command, which repeats the group's name.
        if (request.Members?.Length > Limits.Members)
            return new(ThrottleMs: 0, KafkaError.InvalidRequest, []);
        var results = new List<LeaveResult>();
        foreach (var (member, instance) in request.Members ?? [new(request.Member, null)])
        {
            var command = new LeaveGroup { Group = request.Group, Member = member, Instance = instance ?? "", KeepsGroup = true };
            var error = await Execute(command).ConfigureAwait(false);
            if (error == Retry || request.Members is null)
                return new(ThrottleMs: 0, error, []);
            results.Add(new(member, instance, error));
        }

        return new(ThrottleMs: 0, KafkaError.None, [.. results]);
    }

    public async Task<OffsetCommitResponse> Commit(OffsetCommitRequest request)
    {
        var command = new CommitOffsets
        {
            Group = request.Group,
            Generation = request.Generation,
            Member = request.Member,
            Instance = request.Instance,
            Origin = origin.Value,
        };
        command.Offsets.Add(request.Topics.Flatten(static (topic, one) =>
            new GroupOffset { Topic = topic, Partition = one.Partition, Offset = one.Offset, Metadata = one.Metadata }));
        var errors = await Topics.Consumers.Commit(command)
            .Or(Retry, (error, _) => [.. Enumerable.Repeat(error, command.Offsets.Count)]).ConfigureAwait(false);
        ReportLimit(request.Group, errors.FirstOrDefault());
        return new(ThrottleMs: 0, request.Topics.Answer((one, i) => new PartitionError(one.Partition, origin.Translate(errors[i], Retry))));
    }

    public async Task<OffsetFetchResponse> Offsets(OffsetFetchRequest request)
    {
        var unstable = request.RequiresStable ? await Topics.Consumers.Unstable(request.Group).ConfigureAwait(false) : [];
        var stored = (await Topics.Consumers.Offsets(request.Group).ConfigureAwait(false))
            .ToDictionary(static offset => (offset.Topic, offset.Partition));
        var partitions = request.Topics?.Flatten(static (topic, partition) => (topic, partition)).Distinct().ToList() ?? [.. stored.Keys];
        foreach (var start in await StartsAfterFork(request.Group, [.. partitions.Except(stored.Keys)]).ConfigureAwait(false))
            stored.TryAdd((start.Topic, start.Partition), start);
        var topics = partitions.Nest((topic, partition) =>
        {
            var error = unstable.Contains((topic, partition)) ? (KafkaError)ErrorCode.UnstableOffsetCommit : KafkaError.None;
            var offset = error == KafkaError.None ? stored.GetValueOrDefault((topic, partition)) : null;
            return new OffsetFetchResult(partition, offset?.Offset ?? -1, LeaderEpoch: -1, offset?.Metadata ?? "", error);
        });
        return new(ThrottleMs: 0, topics, KafkaError.None);
    }

    public async Task<OffsetDeleteResponse> DeleteOffsets(OffsetDeleteRequest request)
    {
        if (!(await new SettingsGateway(Topics).Read([]).ConfigureAwait(false)).HasAdministration)
        {
            listener.Warn($"Refused to delete offsets of the consumer group {request.Group}: {SettingsGateway.NeedsUpgrade}.");
            return new(KafkaError.UnsupportedVersion, ThrottleMs: 0, []);
        }

        var errors = new List<ErrorCode>();
        var offsets = request.Topics.Flatten(static (topic, partition) => new GroupOffset { Topic = topic, Partition = partition });
        foreach (var part in offsets.Chunk(Limits.PageTopics).DefaultIfEmpty([]))
        {
            var deleted = await Topics.Execute<OffsetsDeleted>(new DeleteOffsets { Group = request.Group, Offsets = { part } })
                .Or(Retry, static (error, _) => new OffsetsDeleted { Error = error }).ConfigureAwait(false);
            if (deleted.Error != ErrorCode.None)
                return new((KafkaError)deleted.Error, ThrottleMs: 0, []);
            errors.AddRange(deleted.Errors);
        }

        return new(KafkaError.None, ThrottleMs: 0, request.Topics.Answer((one, i) => new PartitionError(one, (KafkaError)errors[i])));
    }

    /// <summary>As in Kafka, only the coordinator lists a group, because clients concatenate the lists of all brokers.</summary>
    public async Task<ListGroupsResponse> List(ListGroupsRequest request)
    {
        // The phases have Kafka's names.
        var states = request.States.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var groups = (await Topics.Consumers.List().ConfigureAwait(false))
            .Select(static group => new ListedGroup(group.Group, group.ProtocolType, group.Phase.ToString()));

        // The query waits for an election, so it precedes the list of brokers.
        if (!await listener.Brokers.IsCoordinator().ConfigureAwait(false))
            groups = [];
        return new(ThrottleMs: 0, KafkaError.None, [.. groups.Where(group => states.Count == 0 || states.Contains(group.State))]);
    }

    /// <summary>Drops repeated names, because they would multiply the size of the response.</summary>
    public async Task<DescribeGroupsResponse> Describe(DescribeGroupsRequest request) =>
        new(ThrottleMs: 0, await request.Groups.Distinct().InTurn(async name =>
        {
            var group = await Topics.Consumers.Describe(name).ConfigureAwait(false);
            var members = group.Members.Select(static one => new DescribedMember(
                one.Member, NullIfEmpty(one.Instance), one.ClientId, one.ClientHost, one.Metadata.Memory, one.Assignment.Memory));
            return new DescribedGroup(
                KafkaError.None, name, group.Phase.ToString(), group.ProtocolType, group.Protocol, [.. members],
                request.WithOperations ? GroupOperations : OperationsOmitted);
        }).ConfigureAwait(false));

    public async Task<DeleteGroupsResponse> Delete(DeleteGroupsRequest request) => new(ThrottleMs: 0, await request.Groups.Distinct()
        .InTurn(async name => new DeletedGroup(name, await Execute(new DeleteGroup { Group = name }).ConfigureAwait(false)))
        .ConfigureAwait(false));

    private static NamedBytes Wrap(NamedData one) => new() { Name = one.Name, Data = UnsafeByteOperations.UnsafeWrap(one.Data) };

    /// <summary>Replaces the offsets that a fork may have lost. By default, a client without an offset skips to the end.</summary>
    private async Task<List<GroupOffset>> StartsAfterFork(string group, List<(string Topic, int Partition)> missing)
    {
        var (starts, summary) = (new List<GroupOffset>(), new DescribeGroup { Group = group, SkipMembers = int.MaxValue });
        if (missing.Count == 0 || !(await Topics.Query<GroupDetails>(summary, disconnected).ConfigureAwait(false)).IsResuming)
            return starts;
        foreach (var topic in missing.Select(static one => one.Topic).Distinct())
        {
            var query = new DescribeTopic { Name = topic, WithPartitions = true };
            starts.AddRange((await Topics.Query<TopicDetails>(query, disconnected).ConfigureAwait(false)).Partitions
                .Select((partition, i) => new GroupOffset { Topic = topic, Partition = i, Offset = partition.Start }));
        }

        return starts;
    }

    private async Task<KafkaError> Execute(IMessage command) => (KafkaError)(await Topics.Execute<Ack>(command)
        .Or(Retry, static (error, _) => new Ack { Error = error }).ConfigureAwait(false)).Error;

    // Kafka's protocol has only a code for this error.
    private void ReportLimit(string group, ErrorCode error)
    {
        if (error == ErrorCode.GroupMaxSizeReached)
            listener.Warn(TopicException.Of(error, $"admit a client to the consumer group \"{group}\"").Message);
    }
}
