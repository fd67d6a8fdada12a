namespace Akka.Smr.Storage.PostgreSql;

/// <summary>A serialized event or snapshot, as Akka.Persistence.Sql stores it. Only rows of earlier plugins have no serializer.</summary>
internal readonly record struct RowPayload(int? SerializerId, string Manifest, byte[] Bytes)
{
    // The id of Akka.NET's serializer for byte arrays.
    private const int BytesSerializer = 4;

    public static RowPayload OfBytes(byte[] bytes) => new(BytesSerializer, "", bytes);
}

/// <summary>A change of one persistence id, in a journal or a snapshot store.</summary>
internal abstract record RowChange(string PersistenceId)
{
    /// <summary>The length of the payload; zero for a deletion.</summary>
    public int Size => this switch
    {
        EventRow row => row.Payload.Bytes.Length,
        SnapshotRow row => row.Payload.Bytes.Length,
        _ => 0,
    };
}

/// <summary>An event. As a change it appends the event, and fails if its number exists. The time is in ticks.</summary>
internal sealed record EventRow(string PersistenceId, long SequenceNr, long Time, RowPayload Payload, string Writer = "")
    : RowChange(PersistenceId);

/// <summary>Deletes the events up to a number. The last of them stays as a tombstone, which keeps the highest number.</summary>
internal sealed record EventDeletion(string PersistenceId, long UpTo) : RowChange(PersistenceId);

/// <summary>A snapshot. As a change it replaces any with the same number. The time is in ticks.</summary>
internal sealed record SnapshotRow(string PersistenceId, long SequenceNr, long Time, RowPayload Payload) : RowChange(PersistenceId);

/// <summary>Deletes the snapshots in a range.</summary>
internal sealed record SnapshotDeletion(string PersistenceId, SnapshotRange Range) : RowChange(PersistenceId);

/// <summary>Inclusive bounds on the numbers and times of snapshots.</summary>
internal sealed record SnapshotRange(long MinSequenceNr, long MaxSequenceNr, long MinTime = 0, long MaxTime = long.MaxValue)
{
    public static SnapshotRange Of(Persistence.SnapshotSelectionCriteria criteria) =>
        new(criteria.MinSequenceNr, criteria.MaxSequenceNr, criteria.MinTimestamp?.Ticks ?? 0, criteria.MaxTimeStamp.Ticks);

    /// <summary>The range that a deletion of one snapshot covers. A snapshot that has replaced it later is spared.</summary>
    public static SnapshotRange Of(Persistence.SnapshotMetadata one) =>
        new(one.SequenceNr, one.SequenceNr, MaxTime: one.Timestamp == DateTime.MinValue ? long.MaxValue : one.Timestamp.Ticks);
}
