namespace Akka.Smr.Raft.Log;

/// <summary>
/// One entry of the replicated log (§3.5). It is immutable, so the log, the messages to peers and the state machine share one object.
/// <see cref="EntryCodec"/> serializes it together with its hash.
/// </summary>
internal sealed class Entry
{
    /// <summary>Creates an entry and computes its hash.</summary>
    public Entry(EntryId id, EntryKind kind, long clusterTimeTicks, long utcTicks, ReadOnlyMemory<byte> payload)
        : this(
            id,
            kind,
            clusterTimeTicks,
            utcTicks,
            payload,
            EntryHash.Of(id, kind, clusterTimeTicks, utcTicks, payload.Span),
            isStripped: false)
    {
    }

    private Entry(
        EntryId id, EntryKind kind, long clusterTimeTicks, long utcTicks, ReadOnlyMemory<byte> payload, ulong hash, bool isStripped)
    {
        Id = id;
        Kind = kind;
        ClusterTimeTicks = clusterTimeTicks;
        UtcTicks = utcTicks;
        Payload = payload;
        Hash = hash;
        IsStripped = isStripped;
    }

    /// <summary>Index and term.</summary>
    public EntryId Id { get; }

    /// <summary>The kind of entry.</summary>
    public EntryKind Kind { get; }

    /// <summary>
    /// Replicated time: the leader's monotonic time, continued from leader to leader. Never less than in the previous entry.
    /// </summary>
    public long ClusterTimeTicks { get; }

    /// <summary>The leader's wall clock, for information only.</summary>
    public long UtcTicks { get; }

    /// <summary>The payload; empty in a stripped entry.</summary>
    public ReadOnlyMemory<byte> Payload { get; }

    /// <summary>A hash of id, kind, timestamps and payload. A stripped entry keeps the hash of the complete entry.</summary>
    public ulong Hash { get; }

    /// <summary>True if the payload was omitted for a witness.</summary>
    public bool IsStripped { get; }

    /// <summary>The entry's position in the log.</summary>
    public LogIndex Index => Id.Index;

    /// <summary>The term in which the entry was created.</summary>
    public Term Term => Id.Term;

    /// <summary>The size that counts against byte limits.</summary>
    public int Size => EntryCodec.HeaderBytes + Payload.Length;

    /// <summary>True if the hash matches the content. Always true for a stripped entry, which cannot be verified.</summary>
    public bool IsSound => IsStripped || Hash == EntryHash.Of(Id, Kind, ClusterTimeTicks, UtcTicks, Payload.Span);

    /// <summary>
    /// Returns the entry as a witness stores it, without payload. Configurations stay complete, because a witness needs them to vote.
    /// </summary>
    public Entry Stripped() =>
        IsStripped || Kind == EntryKind.Configuration || Payload.IsEmpty
            ? this
            : new Entry(Id, Kind, ClusterTimeTicks, UtcTicks, ReadOnlyMemory<byte>.Empty, Hash, isStripped: true);

    /// <summary>Recreates an entry that was read from storage or the network, with its recorded hash.</summary>
    internal static Entry Restored(
        EntryId id, EntryKind kind, long clusterTimeTicks, long utcTicks, ReadOnlyMemory<byte> payload, ulong hash, bool isStripped) =>
        new(id, kind, clusterTimeTicks, utcTicks, payload, hash, isStripped);

    /// <inheritdoc />
    public override string ToString() => $"{Id} {Kind}";
}
