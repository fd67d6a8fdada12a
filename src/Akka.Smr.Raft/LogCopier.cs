using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Roles;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft;

/// <summary>
/// Handles the inputs of a standby: a replica that copies committed entries from any member, without being known to the leader. Committed
/// entries are the same in every log (§3.6.3), so copying needs no term check and sends no acknowledgement. The host decides separately how
/// far they are applied. The log is an ordinary one, so a leader can add the replica as a member at any time.
/// </summary>
internal readonly struct LogCopier(RaftState state, ActiveRole role)
{
    /// <summary>Returns false if the input does not concern a standby.</summary>
    public bool TryHandle(in Input input)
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
                if (role.Kind != RoleKind.Leader && new Term(input.Number) is var term && term <= Term.Latest)
                    FollowTerm(term);
                return true;
            case InputKind.Released:
                state.Released = (EntryId)input.Body!;
                break;
            case InputKind.Retained:
                state.Compaction.RetainedAfter = input.Number < 0 ? null : new LogIndex(input.Number);
                return true;
            default:
                return false;
        }

        // A leader commits only by counting acknowledgements, and has every committed entry.
        if (role.Kind != RoleKind.Leader)
            state.CommitReleased();
        return true;
    }

    private void Copy(EntryId previous, ReadOnlySpan<Entry> entries)
    {
        var last = entries.IsEmpty ? previous : entries[^1].Id;
        if (role.Kind == RoleKind.Leader || !LogMatching.IsWellFormed(previous, entries, last.Term) || !state.Log.Contains(previous))
        {
            state.Dropped++;
            return;
        }

        var fresh = entries[LogMatching.CountContained(state.Log, entries, out var isCorrupt)..];
        if (isCorrupt || (!fresh.IsEmpty && fresh[0].Index <= state.Copied))
            throw new TwoHistoriesException($"The copied entry {fresh[0].Id} differs from the committed entry at that index.");
        FollowTerm(last.Term);
        if (!fresh.IsEmpty && fresh[0].Index <= state.Log.Last.Index)
        {
            // Only a former member has entries that were never committed. Its role may refer to them.
            state.Truncate(fresh[0].Index);
            role.Become(new Follower(state));
        }

        foreach (var entry in fresh)
            state.Append(state.Kind == MemberKind.Witness ? entry.Stripped() : entry);
        state.Copied = last.Index;
        if (!fresh.IsEmpty && state.Divergence.WantedSnapshot == LogIndex.Zero)
            state.Staging = null;
        if (state.Log.Bytes > state.Snapshots.MaxLogBytes)
            state.Compaction.FreeLogSpace();
    }

    private void OnCopyOffered(Identity from, SnapshotMeta snapshot)
    {
        if (role.Kind == RoleKind.Leader || snapshot.Group != state.Group)
        {
            state.Dropped++;
            return;
        }

        FollowTerm(snapshot.Id.Term);

        // An initial snapshot has no bytes. No entry contains its configuration, so an empty log needs it although it covers nothing.
        if (snapshot.Length == 0 && state.Configurations.Latest is null && state.Log.Last == EntryId.Zero)
            state.InstallSnapshot(snapshot);
        else
            SnapshotInstallation.OnOffer(state, from, snapshot);
    }

    /// <summary>Enters the term of a source or of a copied entry if that is later, because a log holds no entry of a later term.</summary>
    private void FollowTerm(Term term)
    {
        if (term <= state.Term)
            return;
        state.EnterTerm(term, Identity.None);
        role.Become(new Follower(state));
    }
}
