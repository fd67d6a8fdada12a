using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Protocol.Records;

/// <summary>Derives the terms of a log for which no Raft core runs.</summary>
internal static class LogTerms
{
    /// <summary>Returns the terms of a stored log.</summary>
    public static LogLineage Of(RecoveredState state)
    {
        var previous = state.Snapshot?.Id ?? default;
        List<EntryFingerprint> starts = [.. EndingAt(state.Snapshot?.Lineage ?? LogLineage.Unknown, previous).Starts];
        foreach (var entry in state.Entries)
        {
            if (entry.Term != previous.Term)
                starts.Add(new EntryFingerprint(entry.Id, entry.Hash));
            previous = entry.Id;
        }

        return LogLineage.TryCreate([.. starts]) ?? LogLineage.Unknown;
    }

    /// <summary>Returns the terms up to an entry. If they do not lead to that entry, it is all that is known of the log.</summary>
    public static LogLineage EndingAt(LogLineage terms, EntryId last)
    {
        if (last.Index == LogIndex.Zero)
            return LogLineage.Unknown;
        var starts = Array.FindAll(terms.Starts.ToArray(), start => start.Id.Index <= last.Index);
        var leadsThere = starts is [.., var newest] && newest.Id.Term == last.Term;
        return LogLineage.TryCreate(leadsThere ? starts : [new EntryFingerprint(last, 0)])!;
    }
}
