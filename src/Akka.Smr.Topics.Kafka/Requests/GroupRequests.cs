using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;

namespace Akka.Smr.Topics.Kafka.Requests;

/// <summary>Reads the requests that are commands of the state machine. The initializers list the fields in the order of the wire.</summary>
internal static class GroupRequests
{
    public static JoinGroup ReadJoin(WireReader from)
    {
        var (group, sessionTimeout) = (from.String(), from.Int32());
        return new JoinGroup
        {
            Group = group,
            SessionTimeoutMs = sessionTimeout,
            RebalanceTimeoutMs = from.Version >= 1 ? from.Int32() : sessionTimeout,
            Member = from.String(),
            ProtocolType = from.String(),
            Protocols = { ReadNamedBytes(from) },
            ClientId = from.ClientId,
            RequiresMemberId = from.Version >= 4,
        };
    }

    public static SyncGroup ReadSync(WireReader from) =>
        new() { Group = from.String(), Generation = from.Int32(), Member = from.String(), Assignments = { ReadNamedBytes(from) } };

    public static Heartbeat ReadHeartbeat(WireReader from) =>
        new() { Group = from.String(), Generation = from.Int32(), Member = from.String() };

    public static LeaveGroup ReadLeave(WireReader from) => new() { Group = from.String(), Member = from.String() };

    public static CommitOffsets ReadCommit(WireReader from)
    {
        var commit = new CommitOffsets { Group = from.String(), Generation = from.Int32(), Member = from.String() };
        from.Skip(sizeof(long), until: 4); // The retention time.
        commit.Offsets.Add(from.Partitions((topic, partition) =>
            new GroupOffset { Topic = topic, Partition = partition, Offset = from.Int64(), Metadata = from.String() }));
        return commit;
    }

    private static List<NamedBytes> ReadNamedBytes(WireReader from) =>
        from.Array(() => new NamedBytes { Name = from.String(), Data = UnsafeByteOperations.UnsafeWrap(from.Bytes()) });
}

/// <summary>Asks for a group's offsets: in all partitions if the list is null.</summary>
internal sealed record OffsetFetchRequest(string Group, List<(string Topic, int Partition)>? Partitions)
{
    public static OffsetFetchRequest Read(WireReader from) =>
        new(from.String(), from.NullablePartitions(static (topic, partition) => (topic, partition))?.Distinct().ToList());
}

internal sealed record FindCoordinatorRequest(string Key, bool IsForGroup)
{
    public static FindCoordinatorRequest Read(WireReader from) => new(from.String(), from.Version == 0 || from.Int8() == 0);
}
