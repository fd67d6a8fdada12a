using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Messages;

internal sealed record JoinGroupRequest(
    string Group, int SessionTimeoutMs, [Versions(1)] int RebalanceTimeoutMs, string Member, [Versions(5)] string Instance,
    string ProtocolType, NamedData[] Protocols);

/// <summary>A protocol with its metadata, or a member with its assignment.</summary>
internal sealed record NamedData(string Name, ReadOnlyMemory<byte> Data);

internal sealed record JoinGroupResponse(
    [Versions(2)] int ThrottleMs, KafkaError Error, int Generation, [Versions(7)] string? ProtocolType, string Protocol, string Leader,
    string Member, JoinedMember[] Members);

internal sealed record JoinedMember(string Member, [Versions(5)] string? Instance, ReadOnlyMemory<byte> Metadata);

internal sealed record SyncGroupRequest(
    string Group, int Generation, string Member, [Versions(3)] string Instance, [Versions(5)] string? ProtocolType,
    [Versions(5)] string? Protocol, NamedData[] Assignments);

internal sealed record SyncGroupResponse(
    [Versions(1)] int ThrottleMs, KafkaError Error, [Versions(5)] string? ProtocolType, [Versions(5)] string? Protocol,
    ReadOnlyMemory<byte> Assignment);

internal sealed record HeartbeatRequest(string Group, int Generation, string Member, [Versions(3)] string Instance);

internal sealed record HeartbeatResponse([Versions(1)] int ThrottleMs, KafkaError Error);

internal sealed record LeaveGroupRequest(string Group, [Versions(0, 2)] string Member, [Versions(3)] LeavingMember[]? Members);

internal sealed record LeavingMember(string Member, string? Instance);

internal sealed record LeaveGroupResponse([Versions(1)] int ThrottleMs, KafkaError Error, [Versions(3)] LeaveResult[] Members);

internal sealed record LeaveResult(string Member, string? Instance, KafkaError Error);

internal sealed record DescribeGroupsRequest(string[] Groups, [Versions(3)] bool WithOperations);

internal sealed record DescribeGroupsResponse([Versions(1)] int ThrottleMs, DescribedGroup[] Groups);

internal sealed record DescribedGroup(
    KafkaError Error, string Group, string State, string ProtocolType, string Protocol, DescribedMember[] Members,
    [Versions(3)] int Operations);

internal sealed record DescribedMember(
    string Member, [Versions(4)] string? Instance, string ClientId, string ClientHost, ReadOnlyMemory<byte> Metadata,
    ReadOnlyMemory<byte> Assignment);

internal sealed record ListGroupsRequest([Versions(4)] string[] States);

internal sealed record ListGroupsResponse([Versions(1)] int ThrottleMs, KafkaError Error, ListedGroup[] Groups);

internal sealed record ListedGroup(string Group, string ProtocolType, [Versions(4)] string State);

internal sealed record DeleteGroupsRequest(string[] Groups);

internal sealed record DeleteGroupsResponse(int ThrottleMs, DeletedGroup[] Groups);

internal sealed record DeletedGroup(string Group, KafkaError Error);
