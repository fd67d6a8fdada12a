namespace Akka.Smr.StateMachines.Keys;

/// <summary>
/// The sizes that decide whether a state machine in memory uses a key file. A checkpoint of that file serializes the whole state at once,
/// whereas a snapshot does so between commands. So beside a large state, the file is used only if the keys would fill the heap. The two
/// conditions are far apart, so that the keys do not move back and forth.
/// </summary>
/// <param name="Count">The number of keys.</param>
/// <param name="RecordBytes">The length of their records.</param>
/// <param name="StateBytes">The length of the user's state, when it was last saved or loaded.</param>
/// <param name="HeapBytes">The memory of the process.</param>
internal readonly record struct KeyLoad(long Count, long RecordBytes, long StateBytes, long HeapBytes)
{
    private const int OverheadBytes = 150;

    // The share of the heap that the keys take in memory. They also take it while they move, in either direction.
    private double HeapShare => (double)(RecordBytes + (Count * OverheadBytes)) / HeapBytes;

    public bool CallsForFile(GroupSettings settings) =>
        AllowsFile(settings) && RecordBytes >= settings.Tables.KeysAboveBytes && HeapShare <= 0.6
        && (StateBytes <= settings.RollbackCheckpointBytes || (HeapShare > 0.25 && StateBytes <= RecordBytes / 4));

    public bool CallsForMemory(GroupSettings settings) => HeapShare <= 0.5
        && (!AllowsFile(settings)
            || (StateBytes > 2L * settings.RollbackCheckpointBytes && (HeapShare <= 0.15 || StateBytes > RecordBytes / 2)));

    // The file has no older snapshots.
    private static bool AllowsFile(GroupSettings settings) => settings is { Tables.KeysAboveBytes: > 0, PastEntries: 0 };
}
