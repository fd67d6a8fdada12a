namespace Akka.Smr.Raft.Log;

/// <summary>Permanently identifies an entry. Two logs that contain the same id have the same prefix up to it (§3.5).</summary>
/// <param name="Index">The entry's position in the log.</param>
/// <param name="Term">The term of the leader that created it.</param>
internal readonly record struct EntryId(LogIndex Index, Term Term)
{
    /// <summary>The id that every log starts from.</summary>
    public static EntryId Zero => default;

    /// <summary>
    /// True if a log that ends at this id is at least as up to date as one that ends at <paramref name="other"/>. Compares the last term
    /// first, then the length (§3.6.1).
    /// </summary>
    public bool IsAtLeastAsUpToDateAs(EntryId other) => Term > other.Term || (Term == other.Term && Index >= other.Index);

    /// <inheritdoc />
    public override string ToString() => $"{Index}@{Term}";
}
