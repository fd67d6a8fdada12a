using Akka.Smr.Topics.Kafka.Requests;
using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Executes a request that has been read completely, and writes its response.</summary>
internal delegate Task ParsedRequest(ClientSession session, WireWriter to);

/// <summary>A request type with the versions that are served. Only version 3 of ApiVersions has tagged fields.</summary>
internal sealed record Api(ApiKey Key, short MinVersion, short MaxVersion, Func<WireReader, ParsedRequest> Read)
{
    private const short MaxApiVersions = 3;

    public static IReadOnlyList<Api> All { get; } =
    [
        // librdkafka turns compression off unless Produce starts at version 0. The records of versions 0 to 2 are refused.
        new(ApiKey.Produce, 0, 7, ReadProduce),
        Of(ApiKey.Fetch, 4, 10, FetchRequest.Read, static on => on.Reader.Fetch),
        Of(ApiKey.ListOffsets, 1, 3, ListOffsetsRequest.Read, static on => on.Reader.ListOffsets),
        Of(ApiKey.Metadata, 0, 5, MetadataRequest.Read, static on => on.Metadata.Describe),
        Of(ApiKey.OffsetCommit, 2, 5, GroupRequests.ReadCommit, static on => on.Groups.Commit),
        Of(ApiKey.OffsetFetch, 1, 4, OffsetFetchRequest.Read, static on => on.Groups.Offsets),
        Of(ApiKey.FindCoordinator, 0, 2, FindCoordinatorRequest.Read, static on => on.Metadata.FindCoordinator),
        Of(ApiKey.JoinGroup, 0, 4, GroupRequests.ReadJoin, static on => on.Groups.Join),
        Of(ApiKey.Heartbeat, 0, 2, GroupRequests.ReadHeartbeat, static on => on.Groups.Acknowledge),
        Of(ApiKey.LeaveGroup, 0, 2, GroupRequests.ReadLeave, static on => on.Groups.Acknowledge),
        Of(ApiKey.SyncGroup, 0, 2, GroupRequests.ReadSync, static on => on.Groups.Sync),
        Of(ApiKey.DescribeGroups, 0, 2, NamesRequest.Read, static on => on.Groups.Describe),
        Of(ApiKey.ListGroups, 0, 2, static from => from, static on => (_, to) => on.Groups.List(to)),
        Of(ApiKey.SaslHandshake, 0, 1, static from => from.String(), static on => on.Sasl.Handshake),
        Of(ApiKey.ApiVersions, 0, MaxApiVersions, static from => from.Version, static _ => WriteVersions),
        Of(ApiKey.CreateTopics, 2, 4, CreateTopicsRequest.Read, static on => on.Admin.CreateTopics),
        Of(ApiKey.DeleteTopics, 1, 3, NamesRequest.Read, static on => on.Admin.DeleteTopics),
        Of(ApiKey.DeleteRecords, 0, 1, DeleteRecordsRequest.Read, static on => on.Admin.DeleteRecords),
        Of(ApiKey.InitProducerId, 0, 1, InitProducerIdRequest.Read, static on => on.Producer.InitProducerId),
        Of(ApiKey.DescribeConfigs, 1, 2, DescribeConfigsRequest.Read, static on => on.Admin.DescribeConfigs),
        Of(ApiKey.AlterConfigs, 0, 1, AlterConfigsRequest.Read, static on => on.Admin.AlterConfigs),
        Of(ApiKey.SaslAuthenticate, 0, 1, static from => from.Bytes(), static on => on.Sasl.Authenticate),
        Of(ApiKey.CreatePartitions, 0, 1, CreatePartitionsRequest.Read, static on => on.Admin.CreatePartitions),
        Of(ApiKey.DeleteGroups, 0, 1, NamesRequest.Read, static on => on.Groups.Delete),
    ];

    /// <summary>
    /// Reads a request's body. Throws <see cref="InvalidDataException"/> if it is malformed or was not advertised. The protocol has no
    /// response for either, except that a client may try any version of ApiVersions.
    /// </summary>
    public static ParsedRequest Parse(WireReader request) =>
        All.FirstOrDefault(api => api.Key == request.Key) is { } api
        && ((request.Version >= api.MinVersion && request.Version <= api.MaxVersion) || api.Key == ApiKey.ApiVersions)
            ? api.Read(request)
            : throw new InvalidDataException(
                $"Version {request.Version} of request {request.Key} is not supported. Let the client negotiate its versions.");

    private static Api Of<T>(
        ApiKey key, short min, short max, Func<WireReader, T> read, Func<ClientSession, Func<T, WireWriter, Task>> run) =>
        new(key, min, max, from =>
        {
            var request = read(from);
            return async (session, to) =>
            {
                to.Begin(from);
                await run(session)(request, to).ConfigureAwait(false);
                to.End();
            };
        });

    private static ParsedRequest ReadProduce(WireReader from)
    {
        var request = ProduceRequest.Read(from);
        return (session, to) => session.Producer.Add(from, request, to);
    }

    private static Task WriteVersions(short version, WireWriter to)
    {
        // An unknown version is answered in the layout of version 0. Version 3 has a compact array, and counts of tagged fields.
        if (version is < 0 or > MaxApiVersions)
        {
            to.Error(KafkaError.UnsupportedVersion).Array(All, api => Write(api));
        }
        else if (version < MaxApiVersions)
        {
            to.Error(KafkaError.None).Array(All, api => Write(api)).Throttle(since: 1);
        }
        else
        {
            to.Error(KafkaError.None).Int8((byte)(All.Count + 1));
            foreach (var api in All)
                Write(api).Int8(0);
            to.Throttle().Int8(0);
        }

        return Task.CompletedTask;

        WireWriter Write(Api api) => to.Int16((short)api.Key).Int16(api.MinVersion).Int16(api.MaxVersion);
    }
}
