using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Roles;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft;

/// <summary>
/// The inputs of a standby: a replica that copies committed entries from any member, without being known to the leader. Committed entries
/// are the same in every log (§3.6.3), so copying needs no term check and sends no acknowledgement. The host decides separately how far
/// they are applied. The log is an ordinary one, so a leader can add the replica as a member at any time.
/// </summary>
public sealed partial class RaftReplica
{
    /// <summary>The index up to which the log is known to hold committed entries, whether or not they may be applied.</summary>
    public LogIndex CopiedIndex => _state.Copied;

    /// <summary>The index up to which the log is durable.</summary>
    public LogIndex DurableIndex => _state.Storage.Durable;

    /// <summary>The snapshot that is being received, or null.</summary>
    public TransferId? Staging => _state.Staging?.Transfer;

    /// <summary>The lowest index of a snapshot that can replace a diverged state; zero if none is wanted.</summary>
    public LogIndex WantedSnapshot => _state.Divergence.WantedSnapshot;

    /// <summary>Returns the id of a retained entry, or of the entry before the first one; null for any other index.</summary>
    public EntryId? IdAt(LogIndex index) => _state.Log.TermAt(index) is { } term ? new EntryId(index, term) : null;

    /// <summary>
    /// Returns the cluster time of the entry that <see cref="IdAt"/> identifies, in ticks. Unlike the entry's hash, a snapshot keeps it.
    /// </summary>
    public long? ClusterTimeTicksAt(LogIndex index) =>
        index == LogBase.Index ? _state.Compaction.ClusterTimeAtBase : Read(index, index, 1).Span is [var entry] ? entry.ClusterTimeTicks : null;

    /// <summary>The entry at <see cref="CopiedIndex"/>.</summary>
    public EntryFingerprint LastCommitted => _state.LastCommitted;

    /// <summary>The terms of the log, including compacted ones.</summary>
    public LogLineage Lineage => _state.Log.Lineage;

    /// <summary>Describes how another replica's committed entry contradicts this log. Returns null if it does not.</summary>
    public string? FindConflict(EntryFingerprint committed) => HistoryRule.FindConflict(_state, committed);

    /// <summary>Describes how another replica's snapshot contradicts this log. Returns null if it does not.</summary>
    public string? FindConflict(SnapshotMeta snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        return HistoryRule.FindConflict(_state, snapshot);
    }

    private bool TryDispatchCopyInput(in Input input)
    {
        switch (input.Kind)
        {
            case InputKind.Copied:
                var (previous, entries) = ((EntryId, ReadOnlyMemory<Entry>))input.Body!;
                Copy(previous, entries.Span);
                break;
            case InputKind.CopyOffered:
                var (from, snapshot) = ((Identity, SnapshotMeta))input.Body!;
                OnCopyOffered(from, snapshot);
                break;
            case InputKind.SourceTerm:
                if (Role != RoleKind.Leader && new Term(input.Number) is var term && term <= Term.Latest)
                    FollowTerm(term);
                return true;
            case InputKind.Released:
                _state.Released = (EntryId)input.Body!;
                break;
            case InputKind.Retained:
                _state.Compaction.RetainedAfter = input.Number < 0 ? null : new LogIndex(input.Number);
                return true;
            default:
                return false;
        }

        // A leader commits only by counting acknowledgements, and has every committed entry.
        if (Role != RoleKind.Leader)
            _state.CommitReleased();
        return true;
    }

    private void Copy(EntryId previous, ReadOnlySpan<Entry> entries)
    {
        var last = entries.IsEmpty ? previous : entries[^1].Id;
        if (Role == RoleKind.Leader || !LogMatching.IsWellFormed(previous, entries, last.Term) || !_state.Log.Contains(previous))
        {
            _state.Dropped++;
            return;
        }

        var fresh = entries[LogMatching.CountContained(_state.Log, entries, out var isCorrupt)..];
        if (isCorrupt || (!fresh.IsEmpty && fresh[0].Index <= _state.Copied))
            throw new TwoHistoriesException($"The copied entry {fresh[0].Id} differs from the committed entry at that index.");
        FollowTerm(last.Term);
        if (!fresh.IsEmpty && fresh[0].Index <= _state.Log.Last.Index)
        {
            // Only a former member has entries that were never committed. Its role may refer to them.
            _state.Truncate(fresh[0].Index);
            Become(new Follower(_state));
        }

        foreach (var entry in fresh)
            _state.Append(Kind == MemberKind.Witness ? entry.Stripped() : entry);
        _state.Copied = last.Index;
        if (!fresh.IsEmpty && WantedSnapshot == LogIndex.Zero)
            _state.Staging = null;
        if (_state.Log.Bytes > _state.Options.MaxLogBytes)
            _state.Compaction.FreeLogSpace();
    }

    private void OnCopyOffered(Identity from, SnapshotMeta snapshot)
    {
        if (Role == RoleKind.Leader || snapshot.Group != Group)
        {
            _state.Dropped++;
            return;
        }

        FollowTerm(snapshot.Id.Term);

        // An initial snapshot has no bytes. No entry contains its configuration, so an empty log needs it although it covers nothing.
        if (snapshot.Length == 0 && Configuration is null && _state.Log.Last == EntryId.Zero)
            _state.InstallSnapshot(snapshot);
        else
            SnapshotInstallation.OnOffer(_state, from, snapshot);
    }

    /// <summary>Enters the term of a source or of a copied entry if that is later, because a log holds no entry of a later term.</summary>
    private void FollowTerm(Term term)
    {
        if (term <= Term)
            return;
        _state.EnterTerm(term, Identity.None);
        Become(new Follower(_state));
    }
}
