namespace Akka.Smr.Persistence.Transfer;

/// <summary>The source or the target of an import or export: a replicated journal, or the tables of Akka.Persistence.Sql.</summary>
/// <remarks>Every write is idempotent, so a transfer that was interrupted at any point can be repeated.</remarks>
internal interface ITransferEnd
{
    /// <summary>False for tables that have no column for the writer of an event.</summary>
    bool KeepsWriters { get; }

    /// <summary>Returns the highest offset that was ever issued. A projection may have stored it, even if its event is deleted.</summary>
    Task<long> LastOffset();

    /// <summary>Returns a value that changes with each write. Throws if the source cannot be transferred.</summary>
    Task<string> Fingerprint();

    /// <summary>Returns the next events in a range of offsets, without deleted ones. The result is empty only if there are none.</summary>
    Task<IReadOnlyList<TransferredEvent>> ReadEvents(long after, long upTo);

    /// <summary>Lists the highest sequence numbers, also of ids without events. Of an id that is listed twice, the higher counts.</summary>
    IAsyncEnumerable<IReadOnlyList<HighestNumber>> HighestNumbers();

    IAsyncEnumerable<IReadOnlyList<SnapshotKey>> SnapshotKeys();

    /// <summary>Returns the timestamp of the snapshot with each key's id and number; null if there is none.</summary>
    Task<IReadOnlyList<long?>> SnapshotTimestamps(IReadOnlyList<SnapshotKey> keys);

    Task<TransferredSnapshot?> LoadSnapshot(SnapshotKey key);

    /// <summary>Starts or resumes a transfer into this end, and returns the last copied offset. Throws if it holds other data.</summary>
    Task<long> Begin();

    /// <summary>Stores events, ordered by offset. Each replaces the event at its offset.</summary>
    Task PutEvents(IReadOnlyList<TransferredEvent> events);

    Task RemoveEvents(IReadOnlyList<long> offsets);

    /// <summary>Raises the highest sequence numbers to at least these values.</summary>
    Task RaiseHighestNumbers(IReadOnlyList<HighestNumber> numbers);

    Task PutSnapshot(TransferredSnapshot snapshot);

    Task RemoveSnapshot(SnapshotKey key);

    /// <summary>Ends the transfer. New events get offsets after the given one.</summary>
    Task Complete(long lastOffset);
}

/// <summary>An event with the bytes that its serializer wrote.</summary>
internal sealed record TransferredEvent(
    long Offset, string PersistenceId, long SequenceNr, long Timestamp, string Writer, int SerializerId, string Manifest,
    ReadOnlyMemory<byte> Payload, IReadOnlyList<string> Tags)
{
    /// <summary>The manifest that event adapters get; null for the serializer's.</summary>
    public string? AdapterManifest { get; init; }

    /// <summary>Compares all values that the copy can hold.</summary>
    public bool IsCopiedBy(TransferredEvent copy, bool keepsWriters) =>
        (Offset, PersistenceId, SequenceNr, Timestamp, SerializerId, Manifest)
            == (copy.Offset, copy.PersistenceId, copy.SequenceNr, copy.Timestamp, copy.SerializerId, copy.Manifest)
        && (!keepsWriters || Writer == copy.Writer)
        && Payload.Span.SequenceEqual(copy.Payload.Span)
        && Tags.Count == copy.Tags.Count && Tags.All(copy.Tags.Contains);
}

/// <summary>A snapshot with the bytes that its serializer wrote.</summary>
internal sealed record TransferredSnapshot(SnapshotKey Key, int SerializerId, string Manifest, ReadOnlyMemory<byte> Payload)
{
    public bool IsCopiedBy(TransferredSnapshot? copy) => copy is not null
        && (Key, SerializerId, Manifest) == (copy.Key, copy.SerializerId, copy.Manifest) && Payload.Span.SequenceEqual(copy.Payload.Span);
}

internal readonly record struct SnapshotKey(string PersistenceId, long SequenceNr, long Timestamp);

internal readonly record struct HighestNumber(string PersistenceId, long SequenceNr);
