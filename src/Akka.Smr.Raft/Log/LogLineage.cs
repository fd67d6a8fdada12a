namespace Akka.Smr.Raft.Log;

/// <summary>
/// The first entry of each term in a log, oldest first. A snapshot keeps it, so two logs can be compared at an index that one of them has
/// compacted. It is immutable. An item without a hash is the earliest known entry of a term whose start is unknown.
/// </summary>
internal sealed class LogLineage : IEquatable<LogLineage>
{
    /// <summary>The maximum number of terms that a snapshot keeps.</summary>
    public const int MaxTerms = 256;

    private readonly EntryFingerprint[] _starts;

    private LogLineage(EntryFingerprint[] starts) => _starts = starts;

    /// <summary>The lineage of an empty log, or of a snapshot that was written without one. It contradicts nothing.</summary>
    public static LogLineage Unknown { get; } = new([]);

    /// <summary>The first entry of each term, in ascending order.</summary>
    public ReadOnlySpan<EntryFingerprint> Starts => _starts;

    /// <summary>Returns the lineage with these items, or null unless both their indexes and their terms ascend.</summary>
    public static LogLineage? TryCreate(ReadOnlySpan<EntryFingerprint> starts)
    {
        for (var i = 1; i < starts.Length; i++)
        {
            if (starts[i].Id.Index <= starts[i - 1].Id.Index || starts[i].Id.Term <= starts[i - 1].Id.Term)
                return null;
        }

        return starts.IsEmpty ? Unknown : new LogLineage(starts.ToArray());
    }

    /// <summary>Returns true if this log certainly has another entry at an index, which must not be after the end of the log.</summary>
    public bool Contradicts(EntryFingerprint entry) => HasOtherElection(entry) || HasOtherTerm(entry.Id);

    /// <summary>Returns the start of the term of the entry at an index; the default if it is unknown.</summary>
    public EntryFingerprint StartAt(LogIndex index) => CountUpTo(index) is > 0 and var count ? _starts[count - 1] : default;

    /// <inheritdoc />
    public bool Equals(LogLineage? other) => other is not null && Starts.SequenceEqual(other.Starts);

    /// <inheritdoc />
    public override bool Equals(object? obj) => Equals(obj as LogLineage);

    /// <inheritdoc />
    public override int GetHashCode() => _starts.Length == 0 ? 0 : _starts[^1].GetHashCode();

    /// <summary>Adds the first entry of a later term.</summary>
    internal LogLineage With(Entry first) => new([.. _starts, new EntryFingerprint(first.Id, first.Hash)]);

    /// <summary>Removes the terms that start after an index.</summary>
    internal LogLineage UpTo(LogIndex index) => CountUpTo(index) is var count && count < _starts.Length ? new(_starts[..count]) : this;

    /// <summary>Keeps <see cref="MaxTerms"/> of the terms that start up to an index, and all later ones.</summary>
    internal LogLineage CompactedTo(LogIndex index) => CountUpTo(index) - MaxTerms is > 0 and var excess ? new(_starts[excess..]) : this;

    /// <summary>Returns this lineage if it describes a log that ends at an entry, and otherwise what that entry alone shows.</summary>
    internal LogLineage EndingAt(EntryId last) =>
        last.Index == LogIndex.Zero ? Unknown
        : _starts is [.., var start] && start.Id.Term == last.Term && start.Id.Index <= last.Index ? this
        : new([new EntryFingerprint(last, 0)]);

    /// <summary>Returns the fingerprint of an entry of this log. The search starts at the newest term, which is the usual one.</summary>
    internal EntryFingerprint FingerprintOf(EntryId id)
    {
        var at = _starts.Length - 1;
        while (at >= 0 && _starts[at].Id.Term > id.Term)
            at--;
        return new EntryFingerprint(id, at >= 0 && _starts[at].Id.Term == id.Term ? _starts[at].TermHash : 0);
    }

    /// <summary>True if this log has the entry's term too, but from another election.</summary>
    internal bool HasOtherElection(EntryFingerprint entry) =>
        entry.TermHash != 0 && FingerprintOf(entry.Id).TermHash is not 0 and var own && own != entry.TermHash;

    /// <summary>True if this log certainly has another term at the entry's index, which must not be after the end of the log.</summary>
    internal bool HasOtherTerm(EntryId id)
    {
        if (CountUpTo(id.Index) is > 0 and var count)
            return _starts[count - 1].Id.Term != id.Term;

        // The index precedes all known terms, and terms never decrease along a log.
        return _starts is [var first, ..] && (id.Term > first.Id.Term || (id.Term == first.Id.Term && first.TermHash != 0));
    }

    private int CountUpTo(LogIndex index)
    {
        var count = _starts.Length;
        while (count > 0 && _starts[count - 1].Id.Index > index)
            count--;
        return count;
    }
}
