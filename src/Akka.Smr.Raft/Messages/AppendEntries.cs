using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Messages;

/// <summary>Replicates entries, or probes the follower's log if it has none (§3.5).</summary>
/// <param name="Session">Identifies the leader's progress record for this follower. Acknowledgements echo it.</param>
/// <param name="Previous">The entry just before the first one.</param>
/// <param name="Commit">The leader's commit index.</param>
/// <param name="Entries">Contiguous entries after <paramref name="Previous"/>.</param>
internal sealed record AppendEntries(long Session, EntryId Previous, LogIndex Commit, ReadOnlyMemory<Entry> Entries) : Message
{
    /// <summary>The <see cref="EntryFingerprint.TermHash"/> of <see cref="Previous"/>.</summary>
    public ulong PreviousTermHash { get; init; }

    /// <inheritdoc />
    public override string ToString() =>
        Entries.IsEmpty
            ? $"Append(s{Session} after {Previous}, commit {Commit})"
            : $"Append(s{Session} after {Previous}: {Entries.Span[0].Id}..{Entries.Span[^1].Id}, commit {Commit})";
}

/// <summary>The response to <see cref="AppendEntries"/>, or an acknowledgement that is sent when a write completes.</summary>
/// <param name="Session">Copied from the request.</param>
/// <param name="Success">True if the follower's log contains <see cref="AppendEntries.Previous"/>.</param>
/// <param name="Index">
/// On success, the index up to which the log is verified against this leader and durable. On failure, the index of the request's previous
/// entry.
/// </param>
/// <param name="Hint">On failure, the last entry at which the follower's log may match, after skipping its conflicting term (§3.5).</param>
internal sealed record AppendResponse(long Session, bool Success, LogIndex Index, EntryId Hint) : Message
{
    /// <summary>On failure, see <see cref="HeartbeatResponse.RepairIncarnation"/>.</summary>
    public long RepairIncarnation { get; init; }

    /// <inheritdoc />
    public override string ToString() =>
        Success ? $"AppendOk(s{Session} {Index})" : $"AppendRejected(s{Session} after {Index}, hint {Hint})";
}
