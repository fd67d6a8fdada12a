namespace Akka.Smr.Raft.Membership;

/// <summary>
/// Identifies the contents of a member's storage. Chosen at random when the storage is first written. Wiped storage gets a new id, which
/// makes its member unknown to the group: the votes and acknowledgements of the old storage must not count for the new one.
/// </summary>
/// <param name="Value">The id; never zero.</param>
internal readonly record struct StorageId(long Value) : IComparable<StorageId>
{
    /// <inheritdoc />
    public int CompareTo(StorageId other) => Value.CompareTo(other.Value);

    /// <inheritdoc />
    public override string ToString() => Value.ToString("x", System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>True if <paramref name="left"/> sorts before <paramref name="right"/>.</summary>
    public static bool operator <(StorageId left, StorageId right) => left.Value < right.Value;

    /// <summary>True if <paramref name="left"/> sorts after <paramref name="right"/>.</summary>
    public static bool operator >(StorageId left, StorageId right) => left.Value > right.Value;

    /// <summary>True if <paramref name="left"/> does not sort after <paramref name="right"/>.</summary>
    public static bool operator <=(StorageId left, StorageId right) => left.Value <= right.Value;

    /// <summary>True if <paramref name="left"/> does not sort before <paramref name="right"/>.</summary>
    public static bool operator >=(StorageId left, StorageId right) => left.Value >= right.Value;
}
