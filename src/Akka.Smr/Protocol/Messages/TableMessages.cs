using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Messages;

/// <summary>Asks a replica for the next page of its tables. The reply is a window of <see cref="TablePageChunk"/>.</summary>
/// <param name="Group">The group.</param>
/// <param name="Id">The requester's number for the page. A repeated request gets the same page.</param>
/// <param name="MinIndex">The lowest index of a checkpoint that is of use.</param>
/// <param name="Position">The encoded progress of the copy.</param>
/// <param name="Offset">The number of bytes of the page that the requester has.</param>
internal sealed record ReadTablePage(GroupId Group, long Id, long MinIndex, ReadOnlyMemory<byte> Position, int Offset) : ISmrMessage;

/// <summary>A part of an encoded page of tables.</summary>
/// <param name="Id">The number of the request.</param>
/// <param name="Digest">The digest of the whole page.</param>
/// <param name="Length">The length of the whole page.</param>
/// <param name="Offset">The position of this part.</param>
/// <param name="Bytes">This part.</param>
/// <param name="EndsWindow">True if further parts must be requested.</param>
internal sealed record TablePageChunk(long Id, ulong Digest, int Length, int Offset, ReadOnlyMemory<byte> Bytes, bool EndsWindow)
    : ISmrMessage;
