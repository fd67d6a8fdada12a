using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Executes a request that has been read completely, and writes its response.</summary>
internal delegate Task ParsedRequest(ClientSession session, WireWriter to);

/// <summary>A request type with the versions that are served, which are those of Kafka 2.8, and its messages.</summary>
internal sealed record Api(
    ApiKey Key, short MinVersion, short MaxVersion, short FlexibleFrom, Type Request, Type Response,
    Func<RequestHeader, WireReader, ParsedRequest> Read)
{
    private const short Never = short.MaxValue;

    public static IReadOnlyList<Api> All { get; } =
    [
        // librdkafka turns compression off unless Produce starts at version 0. The records of versions 0 to 2 are refused.
        new(ApiKey.Produce, 0, 9, 9, typeof(ProduceRequest), typeof(ProduceResponse), ReadProduce),
        Of<FetchRequest, FetchResponse>(ApiKey.Fetch, 4, 12, 12, static on => on.Reader.Fetch),
        Of<ListOffsetsRequest, ListOffsetsResponse>(ApiKey.ListOffsets, 0, 6, 6, static on => on.Positions.ListOffsets),
        Of<MetadataRequest, MetadataResponse>(ApiKey.Metadata, 0, 11, 9, static on => on.Metadata.Describe),
        Of<OffsetCommitRequest, OffsetCommitResponse>(ApiKey.OffsetCommit, 0, 8, 8, static on => on.Groups.Commit),
        Of<OffsetFetchRequest, OffsetFetchResponse>(ApiKey.OffsetFetch, 0, 7, 6, static on => on.Groups.Offsets),
        Of<FindCoordinatorRequest, FindCoordinatorResponse>(ApiKey.FindCoordinator, 0, 3, 3, static on => on.Metadata.FindCoordinator),
        Of<JoinGroupRequest, JoinGroupResponse>(ApiKey.JoinGroup, 0, 7, 6, static on => on.Groups.Join),
        Of<HeartbeatRequest, HeartbeatResponse>(ApiKey.Heartbeat, 0, 4, 4, static on => on.Groups.Heartbeat),
        Of<LeaveGroupRequest, LeaveGroupResponse>(ApiKey.LeaveGroup, 0, 4, 4, static on => on.Groups.Leave),
        Of<SyncGroupRequest, SyncGroupResponse>(ApiKey.SyncGroup, 0, 5, 4, static on => on.Groups.Sync),
        Of<DescribeGroupsRequest, DescribeGroupsResponse>(ApiKey.DescribeGroups, 0, 5, 5, static on => on.Groups.Describe),
        Of<ListGroupsRequest, ListGroupsResponse>(ApiKey.ListGroups, 0, 4, 3, static on => on.Groups.List),
        Of<SaslHandshakeRequest, SaslHandshakeResponse>(ApiKey.SaslHandshake, 0, 1, Never, static on => on.Sasl.Handshake),
        Of<ApiVersionsRequest, ApiVersionsResponse>(ApiKey.ApiVersions, 0, 3, 3, static on => request => Versions(on, request)),
        Of<CreateTopicsRequest, CreateTopicsResponse>(ApiKey.CreateTopics, 0, 7, 5, static on => on.Admin.CreateTopics),
        Of<DeleteTopicsRequest, DeleteTopicsResponse>(ApiKey.DeleteTopics, 0, 6, 4, static on => on.Admin.DeleteTopics),
        Of<DeleteRecordsRequest, DeleteRecordsResponse>(ApiKey.DeleteRecords, 0, 2, 2, static on => on.Admin.DeleteRecords),
        Of<InitProducerIdRequest, InitProducerIdResponse>(ApiKey.InitProducerId, 0, 4, 2, static on => on.Transactions.InitProducerId),
        Of<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>(
            ApiKey.OffsetForLeaderEpoch, 0, 4, 4, static on => on.Positions.EndsOfEpochs),
        Of<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>(
            ApiKey.AddPartitionsToTxn, 0, 3, 3, static on => on.Transactions.AddPartitions),
        Of<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse>(ApiKey.AddOffsetsToTxn, 0, 3, 3, static on => on.Transactions.AddOffsets),
        Of<EndTxnRequest, EndTxnResponse>(ApiKey.EndTxn, 0, 3, 3, static on => on.Transactions.End),
        Of<TxnOffsetCommitRequest, TxnOffsetCommitResponse>(ApiKey.TxnOffsetCommit, 0, 3, 3, static on => on.Transactions.CommitOffsets),
        Of<DescribeConfigsRequest, DescribeConfigsResponse>(ApiKey.DescribeConfigs, 0, 4, 4, static on => on.Configs.Describe),
        Of<AlterConfigsRequest, AlterConfigsResponse>(ApiKey.AlterConfigs, 0, 2, 2, static on => on.Configs.Replace),
        Of<DescribeLogDirsRequest, DescribeLogDirsResponse>(ApiKey.DescribeLogDirs, 0, 2, 2, static on => on.Metadata.DescribeLogDirs),
        Of<SaslAuthenticateRequest, SaslAuthenticateResponse>(ApiKey.SaslAuthenticate, 0, 2, 2, static on => on.Sasl.Authenticate),
        Of<CreatePartitionsRequest, CreatePartitionsResponse>(ApiKey.CreatePartitions, 0, 3, 2, static on => on.Admin.CreatePartitions),
        Of<DeleteGroupsRequest, DeleteGroupsResponse>(ApiKey.DeleteGroups, 0, 2, 2, static on => on.Groups.Delete),
        Of<ElectLeadersRequest, ElectLeadersResponse>(ApiKey.ElectLeaders, 0, 2, 2, static on => on.Admin.ElectLeaders),
        Of<IncrementalAlterConfigsRequest, AlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 0, 1, 1, static on => on.Configs.Change),
        Of<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse>(
            ApiKey.ListPartitionReassignments, 0, 0, 0, static _ => AdminHandler.ListReassignments),
        Of<OffsetDeleteRequest, OffsetDeleteResponse>(ApiKey.OffsetDelete, 0, 0, Never, static on => on.Groups.DeleteOffsets),
        Of<DescribeClusterRequest, DescribeClusterResponse>(ApiKey.DescribeCluster, 0, 0, 0, static on => on.Metadata.DescribeCluster),
    ];

    private VersionRange Range => new(Key, MinVersion, MaxVersion);

    /// <summary>
    /// Reads a request without its size prefix. Throws <see cref="InvalidDataException"/> if it is malformed or was not advertised. The
    /// protocol has no response for either, except that a client may try any version of ApiVersions.
    /// </summary>
    public static ParsedRequest Parse(Memory<byte> request)
    {
        var from = new WireReader(request);
        var header = from.Read<RequestHeader>();
        var api = All.FirstOrDefault(one => one.Key == header.Key);
        if (api is not null && header.Version >= api.MinVersion && header.Version <= api.MaxVersion)
        {
            (from.Version, from.IsFlexible) = (header.Version, header.Version >= api.FlexibleFrom);
            from.SkipTags();
            return api.Read(header with { IsFlexible = from.IsFlexible }, from);
        }

        if (api is not { Key: ApiKey.ApiVersions })
        {
            throw new InvalidDataException(
                $"Version {header.Version} of request {header.Key} is not supported. Let the client negotiate its versions, or set it "
                + "to a version of Kafka from 0.11 to 2.8.");
        }

        return (_, to) =>
        {
            to.Respond(header with { Version = 0 }, new ApiVersionsResponse(KafkaError.UnsupportedVersion, [api.Range]));
            return Task.CompletedTask;
        };
    }

    private static Api Of<TIn, TOut>(ApiKey key, short min, short max, short flexible, Func<ClientSession, Func<TIn, Task<TOut>>> run) =>
        Of<TIn, TOut>(key, min, max, flexible, session => (request, _) => run(session)(request));

    private static Api Of<TIn, TOut>(
        ApiKey key, short min, short max, short flexible, Func<ClientSession, Func<TIn, RequestHeader, Task<TOut>>> run) =>
        new(key, min, max, flexible, typeof(TIn), typeof(TOut), (header, from) =>
        {
            var request = from.Read<TIn>();
            return async (session, to) => to.Respond(header, await run(session)(request, header).ConfigureAwait(false));
        });

    private static ParsedRequest ReadProduce(RequestHeader header, WireReader from)
    {
        var request = from.Read<ProduceRequest>();
        return (session, to) => session.Producer.Add(header, request, to);
    }

    private static Task<ApiVersionsResponse> Versions(ClientSession session, ApiVersionsRequest request)
    {
        session.Metadata.Identify(request.Software, request.SoftwareVersion);
        return Task.FromResult(new ApiVersionsResponse(KafkaError.None, [.. All.Select(static api => api.Range)]));
    }
}
