using System.Buffers.Binary;

namespace Akka.Smr.Raft.Log;

/// <summary>
/// The binary format of an entry, for both the journal and the network: version, flags, kind, index, term, cluster time, UTC, hash, length
/// and payload, all little-endian. A reader rejects unknown versions. All versions share this layout. Versions 2 and 4 to 8 mark kinds
/// that an older reader would silently skip. Version 3 marks a configuration in a format that older readers cannot read.
/// </summary>
internal static class EntryCodec
{
    /// <summary>The newest version that can be read. It is also the feature level of this release.</summary>
    public const byte Version = 11;

    /// <summary>The version of vetted commands: those that every member has confirmed it can execute.</summary>
    public const byte VettedVersion = 2;

    /// <summary>The version of configurations with session limits.</summary>
    public const byte SessionLimitsVersion = 3;

    /// <summary>The version of timer entries, effect results and changes of the state machine's version.</summary>
    public const byte WorldVersion = 4;

    /// <summary>The version of checked commands; see <see cref="EntryKind.IsChecked"/>.</summary>
    public const byte CheckedVersion = 5;

    /// <summary>The version of decisions and receipts.</summary>
    public const byte DecisionVersion = 6;

    /// <summary>The version of strict commands; see <see cref="EntryKind.IsStrict"/>.</summary>
    public const byte StrictVersion = 7;

    /// <summary>The version of <see cref="EntryKind.FeatureLevel"/>, whichever level its payload has.</summary>
    internal const byte FeatureLevelVersion = 8;

    /// <summary>The size of the header that precedes the payload.</summary>
    public const int HeaderBytes = 3 + (5 * sizeof(long)) + sizeof(int);

    /// <summary>The format of a configuration with a commit quorum, whose entry has <see cref="StrictVersion"/>.</summary>
    internal const byte CommitQuorumFormat = 3;

    private const byte StrippedFlag = 1;

    /// <summary>
    /// Returns the version in which entries of a kind are written. For configurations, returns the version of their original format.
    /// </summary>
    public static byte VersionOf(EntryKind kind) =>
        kind.IsStrict || kind == EntryKind.AllUpgraded ? StrictVersion
        : kind == EntryKind.FeatureLevel ? FeatureLevelVersion
        : kind.IsChecked ? CheckedVersion
        : kind == EntryKind.Decision || kind == EntryKind.DecisionPart || kind == EntryKind.DecisionsOn || kind == EntryKind.Receipt
            ? DecisionVersion
        : kind == EntryKind.TimeDue || kind == EntryKind.EffectAnswer || kind == EntryKind.MachineVersion || kind == EntryKind.RestorePart
            ? WorldVersion
        : kind.IsVetted ? VettedVersion
        : (byte)1;

    /// <summary>Returns the feature level that a reader of an entry needs: the level that the entry sets, or else its version.</summary>
    public static int LevelNeededFor(Entry entry)
    {
        ArgumentNullException.ThrowIfNull(entry);
        return entry.Kind == EntryKind.FeatureLevel && BinaryPrimitives.TryReadInt32LittleEndian(entry.Payload.Span, out var level)
            ? Math.Max(level, FeatureLevelVersion)
            : VersionOf(entry.Kind);
    }

    /// <summary>The length of the encoded entry.</summary>
    public static int SizeOf(Entry entry)
    {
        ArgumentNullException.ThrowIfNull(entry);
        return HeaderBytes + entry.Payload.Length;
    }

    /// <summary>Writes the entry and returns the number of bytes written.</summary>
    public static int Write(Entry entry, Span<byte> destination)
    {
        ArgumentNullException.ThrowIfNull(entry);
        destination[0] = VersionOf(entry.Kind, entry.Payload.Span);
        destination[1] = entry.IsStripped ? StrippedFlag : (byte)0;
        destination[2] = entry.Kind.Value;
        BinaryPrimitives.WriteInt64LittleEndian(destination[3..], entry.Index.Value);
        BinaryPrimitives.WriteInt64LittleEndian(destination[11..], entry.Term.Value);
        BinaryPrimitives.WriteInt64LittleEndian(destination[19..], entry.ClusterTimeTicks);
        BinaryPrimitives.WriteInt64LittleEndian(destination[27..], entry.UtcTicks);
        BinaryPrimitives.WriteUInt64LittleEndian(destination[35..], entry.Hash);
        BinaryPrimitives.WriteInt32LittleEndian(destination[43..], entry.Payload.Length);
        entry.Payload.Span.CopyTo(destination[HeaderBytes..]);
        return HeaderBytes + entry.Payload.Length;
    }

    /// <summary>
    /// Reads one entry from the start of <paramref name="source"/>. Returns null and consumes nothing if the data is not a valid entry of a
    /// known version. The payload refers to <paramref name="source"/>.
    /// </summary>
    public static Entry? TryRead(ReadOnlyMemory<byte> source, out int consumed)
    {
        consumed = 0;
        var bytes = source.Span;
        if (bytes.Length < HeaderBytes || bytes[1] > StrippedFlag)
            return null;

        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes[43..]);
        if (length < 0 || length > bytes.Length - HeaderBytes)
            return null;
        if (bytes[0] != VersionOf(new EntryKind(bytes[2]), bytes.Slice(HeaderBytes, length)))
            return null;

        var index = BinaryPrimitives.ReadInt64LittleEndian(bytes[3..]);
        var term = BinaryPrimitives.ReadInt64LittleEndian(bytes[11..]);
        if (index <= 0 || term < 0)
            return null;

        var entry = Entry.Restored(
            new EntryId(new LogIndex(index), new Term(term)),
            new EntryKind(bytes[2]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[19..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[27..]),
            source.Slice(HeaderBytes, length),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[35..]),
            isStripped: bytes[1] == StrippedFlag);
        if (!entry.IsSound)
            return null;

        consumed = HeaderBytes + length;
        return entry;
    }

    /// <summary>A configuration's payload starts with its own format version. Only format 1 is written as entry version 1.</summary>
    private static byte VersionOf(EntryKind kind, ReadOnlySpan<byte> payload) =>
        kind != EntryKind.Configuration || payload.IsEmpty || payload[0] <= 1 ? VersionOf(kind)
        : payload[0] == CommitQuorumFormat ? StrictVersion
        : SessionLimitsVersion;
}
