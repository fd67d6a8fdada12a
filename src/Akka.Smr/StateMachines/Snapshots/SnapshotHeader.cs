using System.Buffers.Binary;
using System.Text;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>
/// The first frame of a snapshot: format version, log position and digest chain. A snapshot is a sequence of frames, each prefixed with its
/// length (int32): the header, the session table, the scheduled work if there is any, each idempotency key in memory, and one
/// <see cref="Values.Payloads.UserPayload"/> for each object of the user's state. A length of -1 marks the end. All numbers are
/// little-endian, and a reader rejects unknown versions. Format version 2 adds flags for optional frames and the active state machine
/// version. It is written only if one of its fields has a non-default value. Flag 8 adds the term before the index gap (int64),
/// and flag 16 then adds all forks; see <see cref="ForkHistoryCodec"/>. Flag 32 then adds the numbers of keys in memory and on disk
/// (int64 each).
/// Flag 128 then adds the names of the declared tables in UTF-8, separated by commas and followed by a zero. Flag 2 then adds the
/// feature level (int32), and the description of the stored types in UTF-8 after its length (int32). Level 7 is flag 64 alone.
/// Format version 4 is version 2, and then the number of indexed keys (int64) and a byte that is 1 in the root of a key file.
/// </summary>
internal sealed record SnapshotHeader(Position Position, byte[] Chain)
{
    private const byte Version = 1;
    private const byte ExtendedVersion = 2;
    private const byte IndexedVersion = 4;
    private const int IndexedBytes = sizeof(long) + 1;
    private const byte ScheduledWorkFlag = 1;
    private const byte LevelFlag = 2;
    private const byte ReceiptsFlag = 4;
    private const byte GapTermFlag = 8;
    private const byte ForksFlag = 16;
    private const byte KeysFlag = 32;
    private const byte StrictFlag = 64;
    private const byte TablesFlag = 128;
    private const int KeyCountsBytes = 2 * sizeof(long);
    private const int LevelBytes = 2 * sizeof(int);
    private const int FixedBytes = 1 + (4 * sizeof(long));

    // The fields that version 2 adds: flags, the state machine's version, and the index gap of a restore.
    private const int ExtensionBytes = 1 + sizeof(int) + (2 * sizeof(long));

    /// <summary>True if the snapshot has a frame of scheduled work.</summary>
    public bool HasScheduledWork { get; init; }

    /// <summary>See <see cref="ResultLedger.ExpectsReceipts"/>.</summary>
    public bool ExpectsReceipts { get; init; }

    /// <summary>See <see cref="AppliedLevel.Value"/>.</summary>
    public int FeatureLevel { get; init; }

    /// <summary>The state machine version that was active.</summary>
    public int MachineVersion { get; init; } = 1;

    /// <summary>The restores, recoveries and promotions that have led to the group.</summary>
    public ForkHistory Forks { get; init; } = ForkHistory.None;

    /// <summary>The number of frames with the record of an idempotency key.</summary>
    public long KeysInMemory { get; init; }

    /// <summary>The number of <see cref="Keys.TableKeys"/> in the rows that belong to this snapshot.</summary>
    public long KeysOnDisk { get; init; }

    /// <summary>The number of <see cref="Keys.IndexedKeys"/> in those rows.</summary>
    public long KeysIndexed { get; init; }

    /// <summary>True in the root of a table file whose rows are only the keys of a state in memory.</summary>
    public bool IsOfKeyFile { get; init; }

    /// <summary>The tables that the active version declared; empty if a reader may lack support for them.</summary>
    public string[] Tables { get; init; } = [];

    /// <summary>The <see cref="Schema.TypeDescription"/> of the code that wrote the snapshot; empty if there is none.</summary>
    public string Types { get; init; } = "";

    /// <summary>The number of frames before the user's state.</summary>
    public long FramesBeforeState => (HasScheduledWork ? 3 : 2) + KeysInMemory;

    public byte[] Encode()
    {
        var gap = Forks.LastGap;
        var hasKeys = KeysInMemory > 0 || KeysOnDisk > 0;
        var (isStrict, hasLevel) = (FeatureLevel >= Feature.StrictFormats.Level, FeatureLevel >= Feature.RecordedLevel.Level);
        var isExtended = HasScheduledWork || ExpectsReceipts || MachineVersion > 1 || Forks.Forks.Count > 0 || hasKeys || isStrict;
        var tables = Tables.Length > 0 ? Encoding.UTF8.GetBytes($"{string.Join(',', Tables)}\0") : [];
        var isIndexed = KeysIndexed > 0 || IsOfKeyFile;
        isExtended |= tables.Length > 0 || isIndexed;
        var forksAt = FixedBytes + (isExtended ? ExtensionBytes : 0) + (gap.AfterTerm != 0 ? sizeof(long) : 0);
        var keysAt = forksAt + (Forks.IsRecorded ? ForkHistoryCodec.SizeOf(Forks) : 0);
        var levelAt = keysAt + (hasKeys ? KeyCountsBytes : 0) + tables.Length;
        var head = levelAt + (hasLevel ? LevelBytes + Encoding.UTF8.GetByteCount(Types) : 0) + (isIndexed ? IndexedBytes : 0);
        var bytes = new byte[head + Chain.Length];
        bytes[0] = isIndexed ? IndexedVersion : isExtended ? ExtendedVersion : Version;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), Position.At.Index.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(9), Position.At.Term.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(17), Position.ClusterTimeTicks);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(25), Position.UtcTicks);
        if (isExtended)
        {
            bytes[FixedBytes] = HasScheduledWork ? ScheduledWorkFlag : (byte)0;
            bytes[FixedBytes] |= ExpectsReceipts ? ReceiptsFlag : (byte)0;
            bytes[FixedBytes] |= isStrict ? StrictFlag : (byte)0;
            BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(FixedBytes + 1), MachineVersion);
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(FixedBytes + 5), gap.After);
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(FixedBytes + 13), gap.UpTo);
        }

        if (gap.AfterTerm != 0)
        {
            bytes[FixedBytes] |= GapTermFlag;
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(FixedBytes + ExtensionBytes), gap.AfterTerm);
        }

        if (Forks.IsRecorded)
        {
            bytes[FixedBytes] |= ForksFlag;
            ForkHistoryCodec.Write(Forks, bytes.AsSpan(forksAt));
        }

        if (hasKeys)
        {
            bytes[FixedBytes] |= KeysFlag;
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(keysAt), KeysInMemory);
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(keysAt + sizeof(long)), KeysOnDisk);
        }

        if (tables.Length > 0)
        {
            bytes[FixedBytes] |= TablesFlag;
            tables.CopyTo(bytes, levelAt - tables.Length);
        }

        if (hasLevel)
        {
            bytes[FixedBytes] |= LevelFlag;
            BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(levelAt), FeatureLevel);
            var typesBytes = Encoding.UTF8.GetBytes(Types, bytes.AsSpan(levelAt + LevelBytes));
            BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(levelAt + sizeof(int)), typesBytes);
        }

        if (isIndexed)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(head - IndexedBytes), KeysIndexed);
            bytes[head - 1] = IsOfKeyFile ? (byte)1 : (byte)0;
        }

        Chain.CopyTo(bytes, head);
        return bytes;
    }

    /// <summary>Decodes a header. Throws <see cref="InvalidDataException"/> for invalid input.</summary>
    public static SnapshotHeader Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < FixedBytes || bytes[0] is not (Version or ExtendedVersion or IndexedVersion)
            || (bytes[0] != Version && bytes.Length < FixedBytes + ExtensionBytes))
            throw new InvalidDataException("The snapshot has an unknown version.");
        var at = new EntryId(
            new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(bytes[1..])), new Term(BinaryPrimitives.ReadInt64LittleEndian(bytes[9..])));
        var position = new Position(
            at, BinaryPrimitives.ReadInt64LittleEndian(bytes[17..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[25..]));
        var rest = bytes[FixedBytes..];
        if (bytes[0] == Version)
            return new SnapshotHeader(position, rest.ToArray());
        var forksAt = ExtensionBytes + ((rest[0] & GapTermFlag) != 0 ? sizeof(long) : 0);
        if (rest.Length < forksAt)
            throw new InvalidDataException("The snapshot's header is truncated.");
        var gap = new RestoreIndexGap(BinaryPrimitives.ReadInt64LittleEndian(rest[5..]), BinaryPrimitives.ReadInt64LittleEndian(rest[13..]))
        {
            AfterTerm = forksAt > ExtensionBytes ? BinaryPrimitives.ReadInt64LittleEndian(rest[ExtensionBytes..]) : 0,
        };
        var forks = (rest[0] & ForksFlag) != 0 ? ForkHistoryCodec.Read(rest[forksAt..]) : null;
        var afterForks = rest[(forksAt + (forks is null ? 0 : ForkHistoryCodec.SizeOf(forks)))..];
        var hasKeys = (rest[0] & KeysFlag) != 0;
        if (hasKeys && afterForks.Length < KeyCountsBytes)
            throw new InvalidDataException("The snapshot's header is truncated.");
        var afterKeys = afterForks[(hasKeys ? KeyCountsBytes : 0)..];
        var hasTables = (rest[0] & TablesFlag) != 0;
        var tablesEnd = hasTables ? afterKeys.IndexOf((byte)0) : -1;
        if (hasTables && tablesEnd < 0)
            throw new InvalidDataException("The snapshot's header is truncated.");
        var afterTables = afterKeys[(tablesEnd + 1)..];
        var (hasLevel, level) = ((rest[0] & LevelFlag) != 0, (rest[0] & StrictFlag) != 0 ? Feature.StrictFormats.Level : 0);
        if (hasLevel && !BinaryPrimitives.TryReadInt32LittleEndian(afterTables, out level))
            throw new InvalidDataException("The snapshot's header is truncated.");
        if (hasLevel && (level < Feature.RecordedLevel.Level || level > FeatureLevels.Newest))
        {
            throw new InvalidDataException(
                $"The snapshot has feature level {level}, which this version of Akka.Smr does not support. Use the version that wrote it.");
        }

        var types = hasLevel ? TypesIn(afterTables[sizeof(int)..]) : [];
        var afterTypes = afterTables[(hasLevel ? LevelBytes + types.Length : 0)..];
        var isIndexed = bytes[0] == IndexedVersion;
        if (isIndexed && afterTypes.Length < IndexedBytes)
            throw new InvalidDataException("The snapshot's header is truncated.");
        return new SnapshotHeader(position, afterTypes[(isIndexed ? IndexedBytes : 0)..].ToArray())
        {
            KeysIndexed = isIndexed ? BinaryPrimitives.ReadInt64LittleEndian(afterTypes) : 0,
            IsOfKeyFile = isIndexed && afterTypes[sizeof(long)] == 1,
            Types = Encoding.UTF8.GetString(types),
            Tables = hasTables ? Encoding.UTF8.GetString(afterKeys[..tablesEnd]).Split(',') : [],
            KeysInMemory = hasKeys ? BinaryPrimitives.ReadInt64LittleEndian(afterForks) : 0,
            KeysOnDisk = hasKeys ? BinaryPrimitives.ReadInt64LittleEndian(afterForks[sizeof(long)..]) : 0,
            HasScheduledWork = (rest[0] & ScheduledWorkFlag) != 0,
            ExpectsReceipts = (rest[0] & ReceiptsFlag) != 0,
            FeatureLevel = level,
            MachineVersion = BinaryPrimitives.ReadInt32LittleEndian(rest[1..]),
            Forks = forks ?? ForkHistory.OfGap(gap),
        };
    }

    private static ReadOnlySpan<byte> TypesIn(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.TryReadInt32LittleEndian(bytes, out var length) && length >= 0 && length <= bytes.Length - sizeof(int)
            ? bytes.Slice(sizeof(int), length)
            : throw new InvalidDataException("The snapshot's header is truncated.");
}
