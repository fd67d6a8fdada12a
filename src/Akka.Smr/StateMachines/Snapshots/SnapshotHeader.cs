using System.Buffers.Binary;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>
/// What stands first in a snapshot's bytes: version, position in the log, digest chain. A snapshot is a row of frames, each with its
/// length before it (int32): the head, the session table, then one for each object of the user's state, an encoded
/// <see cref="Protocol.Serialization.UserPayload"/>. The end is a length of -1. All is little-endian; a reader refuses versions it does not know. The
/// second version says what else there is, and which version of the state machine was in force; it is written only where it has something to
/// say. An agenda stands behind the session table.
/// </summary>
internal sealed record SnapshotHeader(Position Position, byte[] Chain)
{
    private const byte Version = 1;
    private const byte VersionWithMore = 2;
    private const byte AgendaFlag = 1;
    private const int FixedBytes = 1 + (4 * sizeof(long));

    // In the second version: what else there is, the state machine's version, and the indexes that the group never has.
    private const int MoreBytes = 1 + sizeof(int) + (2 * sizeof(long));

    /// <summary>Whether timers, or calls to the outside, are part of it.</summary>
    public bool HasAgenda { get; init; }

    /// <summary>The version of the state machine that was in force.</summary>
    public int MachineVersion { get; init; } = 1;

    /// <summary>The indexes that the group never has, since it was restored.</summary>
    public RestoreIndexGap Lost { get; init; }

    public byte[] Encode()
    {
        var hasMore = HasAgenda || MachineVersion > 1 || Lost != default;
        var head = FixedBytes + (hasMore ? MoreBytes : 0);
        var bytes = new byte[head + Chain.Length];
        bytes[0] = hasMore ? VersionWithMore : Version;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), Position.At.Index.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(9), Position.At.Term.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(17), Position.ClusterTimeTicks);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(25), Position.UtcTicks);
        if (hasMore)
        {
            bytes[FixedBytes] = HasAgenda ? AgendaFlag : (byte)0;
            BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(FixedBytes + 1), MachineVersion);
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(FixedBytes + 5), Lost.After);
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(FixedBytes + 13), Lost.UpTo);
        }

        Chain.CopyTo(bytes, head);
        return bytes;
    }

    /// <summary>Throws <see cref="InvalidDataException"/> for anything else.</summary>
    public static SnapshotHeader Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < FixedBytes || bytes[0] is not (Version or VersionWithMore) || (bytes[0] == VersionWithMore && bytes.Length < FixedBytes + MoreBytes))
            throw new InvalidDataException("The snapshot has an unknown version.");
        var at = new EntryId(new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(bytes[1..])), new Term(BinaryPrimitives.ReadInt64LittleEndian(bytes[9..])));
        var position = new Position(at, BinaryPrimitives.ReadInt64LittleEndian(bytes[17..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[25..]));
        var rest = bytes[FixedBytes..];
        if (bytes[0] == Version)
            return new SnapshotHeader(position, rest.ToArray());
        if (rest[0] > AgendaFlag)
            throw new InvalidDataException("The snapshot has parts that are unknown here.");
        return new SnapshotHeader(position, rest[MoreBytes..].ToArray())
        {
            HasAgenda = (rest[0] & AgendaFlag) != 0,
            MachineVersion = BinaryPrimitives.ReadInt32LittleEndian(rest[1..]),
            Lost = new RestoreIndexGap(BinaryPrimitives.ReadInt64LittleEndian(rest[5..]), BinaryPrimitives.ReadInt64LittleEndian(rest[13..])),
        };
    }
}
