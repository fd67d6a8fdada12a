using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Discarding.Earlier;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Storage.Journal.Earlier;

namespace Akka.Smr.Storage.Cleanup;

/// <summary>
/// Finds a former member's last committed entry in the records of its journal, without keeping their entries. A member that was replaced
/// while it was down never runs again, so this is the only comparison of its history with the group's.
/// </summary>
internal sealed class StoredHistory
{
    // The entries that are not known to be committed, and the hash of the first entry of each term.
    private readonly List<EntryId> _pending = [];
    private readonly Dictionary<Term, ulong> _termHashes = [];
    private GroupId _group;
    private EntryId _committed;
    private EntryId? _floor;

    /// <summary>Adds the next record; null for records that cannot be read, and may have truncated the log.</summary>
    public void Add(StoredRecord? stored)
    {
        if (stored is null || stored.Group != _group || stored.Record.Snapshot is not null)
            _pending.Clear();
        if (stored is null)
            return;
        if (stored.Group != _group)
        {
            (_group, _committed) = (stored.Group, default);
            _floor = null;
            _termHashes.Clear();
        }

        _floor = stored.Promises?.Floor ?? _floor;
        var record = CommitEvidence.Complete(stored.Record);
        if (record.Snapshot is { } snapshot)
        {
            Commit(snapshot.Id);
            foreach (var start in snapshot.Lineage.Starts)
                _termHashes.TryAdd(start.Id.Term, start.TermHash);
        }

        _pending.RemoveAll(id => id.Index >= record.TruncateFrom);
        foreach (var entry in record.Entries.Span)
        {
            var previous = _pending.Count > 0 ? _pending[^1] : _committed;
            if (previous.Index.Next == entry.Index && previous.Term != entry.Term)
                _termHashes[entry.Term] = entry.Hash;
            _pending.Add(entry.Id);
        }

        Commit(_pending.FindLast(id => id.Index <= record.Committed));
        _pending.RemoveAll(id => id.Index <= _committed.Index);
    }

    /// <summary>Describes how the group's leader contradicts the records; null if it does not.</summary>
    public string? FindConflict(SurvivorReport leader)
    {
        if (_group.Succeeds(leader.Group))
            return $"This member has the data of {_group}, from a later recovery or promotion than its group, {leader.Group}.";
        if (leader.Group != _group || _committed == default)
            return null;
        var (own, other) = (new EntryFingerprint(_committed, _termHashes.GetValueOrDefault(_committed.Term)), leader.LastCommitted);
        var isLost = own.Id.Index <= other.Id.Index ? leader.Lineage.Contradicts(own)
            : own.Id.Term == other.Id.Term ? own.TermHash != 0 && other.TermHash != 0 && own.TermHash != other.TermHash
            : own.Id.Term < other.Id.Term;
        return isLost ? $"This member has committed the entry {_committed}, which its group lacks." : null;
    }

    /// <summary>
    /// Explains why a log of an earlier epoch must be kept; null if it need not. After a fork that records no terms, it is erased as in
    /// version 1.3.0.
    /// </summary>
    /// <param name="leader">The report of the group's leader.</param>
    /// <param name="consent">The operator's calls.</param>
    /// <param name="tablesOf">Returns the index of an epoch's tables; null if they cannot be read.</param>
    public string? FindLoss(SurvivorReport leader, Consent consent, Func<GroupId, long?> tablesOf)
    {
        if (!leader.Group.Succeeds(_group) || leader.Ancestry is not { } ancestry || EarlierForks.HaveEnded(_group, ancestry))
            return null;
        var last = _floor ?? (_pending.Count > 0 ? _pending[^1] : _committed);
        var own = new LocalLog(_group, last)
        {
            Committed = _committed.Index,
            Terms = LogLineage.TryCreate([new EntryFingerprint(last, _termHashes.GetValueOrDefault(last.Term))])!,
        };
        own = tablesOf(_group) is { } tables ? own.WithTablesAt(tables) : own with { Last = null };
        var verdict = DiscardRule.Decide(own, leader.Group, ancestry, consent) with { FirstMissing = 0 };
        return verdict.Discards ? null : verdict.Explanation ?? "The successor is still counting its events.";
    }

    private void Commit(EntryId id) => _committed = id.Index > _committed.Index ? id : _committed;
}
