using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Protocol.Messages;

/// <summary>A snapshot chunk sent by the leader's node (§5.3).</summary>
internal sealed record SnapshotChunk(
    GroupId Group, Identity From, Identity To, TransferId Transfer, long Offset, ReadOnlyMemory<byte> Bytes) : ISmrMessage;

/// <summary>
/// Acknowledges the contiguous prefix of a transfer that has been written. Also sent for a duplicate chunk and when a chunk is missing.
/// </summary>
internal sealed record SnapshotChunkReceived(GroupId Group, Identity From, Identity To, TransferId Transfer, long Received, bool IsGap)
    : ISmrMessage;
