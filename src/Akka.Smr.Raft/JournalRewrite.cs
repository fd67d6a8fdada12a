namespace Akka.Smr.Raft;

/// <summary>Makes the stored records unnecessary, because the host has found one of them corrupt.</summary>
internal static class JournalRewrite
{
    /// <summary>
    /// Makes this step's record repeat the snapshot and the whole log after it. A crash between two such records would lose acknowledged
    /// entries. So a log that needs more than one gets a new snapshot instead, as does a busy one, which is then trimmed as usual.
    /// </summary>
    public static void Start(RaftState state)
    {
        if (state.Snapshots.InProgressAt is not null || state.Snapshots.IsLatestCorrupt)
            return;
        if (state.Storage.InFlight == 0 && state.Snapshot is { } snapshot && FitsOneRecord(state))
            state.Storage.Replace(snapshot, committed: state.Storage.Durable);
        else
            state.Snapshots.Request();
    }

    private static bool FitsOneRecord(RaftState state) =>
        state.Log.Slice(state.SavedUpTo.Next, state.Log.Last.Index, state.Options.MaxRecordEntries, state.Options.MaxRecordBytes).Length
        == state.Log.Last.Index.Value - state.SavedUpTo.Value;
}
