using System.Buffers.Binary;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Extensibility;
using Akka.Smr.Fidelity;

namespace Akka.Smr.Aggregates.Shards.Disk;

/// <summary>
/// Encodes the row of an aggregate: a version in four bytes, little-endian, and the record from <see cref="AggregateRecordCodec"/>.
/// The version is the oldest that the writing class implements, so the row needs exactly the upgrades to higher versions.
/// </summary>
internal sealed class RowCodec
{
    private const int HeaderBytes = sizeof(int);

    private readonly AggregateDefinition _definition;

    // The codecs of the classes that declare an upgrade, by the version to which it leads. All versions of one replica share it.
    private readonly Dictionary<int, AggregateRecordCodec> _upgrades;

    public RowCodec(
        AggregateRecordCodec records, AggregateDefinition definition, int version, Dictionary<int, AggregateRecordCodec> upgrades)
    {
        (Records, _definition, Version, _upgrades) = (records, definition, version, upgrades);
        if (definition.Upgrade is not null)
            upgrades[version] = records;
    }

    public AggregateRecordCodec Records { get; }

    /// <summary>The version of the rows that this class writes.</summary>
    public int Version { get; }

    public byte[] Write(ReadOnlySpan<byte> record)
    {
        var row = new byte[HeaderBytes + record.Length];
        BinaryPrimitives.WriteInt32LittleEndian(row, Version);
        record.CopyTo(row.AsSpan(HeaderBytes));
        return row;
    }

    /// <summary>
    /// Returns the record in a row, upgraded through all of <paramref name="upgrades"/> that it needs except the last. That one runs when
    /// the record is read, as for an aggregate in memory. Exceptions from the user's upgrades propagate.
    /// </summary>
    public byte[] Read(ReadOnlySpan<byte> row, int[] upgrades)
    {
        if (row.Length < HeaderBytes)
            throw Unreadable("its row holds no record");
        var (version, record) = (BinaryPrimitives.ReadInt32LittleEndian(row), StoredRecordIn(row));
        foreach (var upgrade in upgrades)
        {
            if (upgrade <= version)
                continue;
            var codec = CodecOf(upgrade);
            record = AggregateRecordCodec.MarkAsPreviousVersion(record);
            try
            {
                record = codec == Records ? record : codec.Upgrade(record);
            }
            catch (LossyStateException lossy)
            {
                // Whether a loss is tolerated depends on this node's settings, so it must not become a command's result.
                throw Unreadable($"it cannot be upgraded through version {upgrade}: {lossy.Message}");
            }
        }

        return record;
    }

    /// <summary>Returns the record of a row as it was written, with the state of any version.</summary>
    public static byte[] StoredRecordIn(ReadOnlySpan<byte> row) => row[HeaderBytes..].ToArray();

    /// <summary>Returns the codec of an upgrade. Throws <see cref="UnreadableStateException"/> if this code does not declare it.</summary>
    public AggregateRecordCodec CodecOf(int upgrade) => _upgrades.GetValueOrDefault(upgrade) ?? throw Unreadable(
        $"some aggregates on disk have not been upgraded to version {upgrade} yet, and this code no longer declares that Upgrade. "
        + "Keep it until the log reports that all aggregates are upgraded");

    private UnreadableStateException Unreadable(string reason) => new(_definition.StateType, reason);
}
