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

    // A checkpoint needs about this many copies of the serialized state at once.
    private const int StateCopies = 4;

    // In a crowded heap, the size from which keys move to a file is divided by this.
    private const int CrowdedDivisor = 8;

    // Shares of the heap that all groups and the host use. The last two are those at which the memory guard warns and rejects.
    private const double RoomyUse = 0.25, CrowdedUse = 0.5, MaxUseAfterLoading = 0.7, MaxUseInCheckpoint = 0.85;

    // Shares of the heap that these keys take in memory. A move needs room beside them.
    private const double FewKeys = 0.15, ManyKeys = 0.25, MaxKeysToLoad = 0.5, MaxKeysToSave = 0.6;

    /// <summary>The share of the heap that is in use, by all groups and by the host.</summary>
    public double UsedShare { get; init; }

    /// <summary>The size of the keys in memory. They also have it while they move, in either direction.</summary>
    public long MemoryBytes => RecordBytes + (Count * OverheadBytes);

    private double KeysShare => (double)MemoryBytes / HeapBytes;

    private long CheckpointBytes => StateCopies * StateBytes;

    /// <summary>The conditions of <see cref="CallsForFile"/> that do not depend on <see cref="UsedShare"/>.</summary>
    public bool MayCallForFile(GroupSettings settings) =>
        AllowsFile(settings) && RecordBytes * CrowdedDivisor >= settings.Tables.KeysAboveBytes && KeysShare <= MaxKeysToSave
        && (HasSmallState(settings) || CheckpointBytes <= RecordBytes);

    public bool CallsForFile(GroupSettings settings)
    {
        var isCrowded = UsedShare >= CrowdedUse;
        if (!MayCallForFile(settings) || (!isCrowded && RecordBytes < settings.Tables.KeysAboveBytes))
            return false;
        var fitsCheckpoint = UsedShare + ((double)CheckpointBytes / HeapBytes) <= MaxUseInCheckpoint;
        return HasSmallState(settings) || ((isCrowded || KeysShare > ManyKeys) && fitsCheckpoint);
    }

    /// <summary>The keys need room, unless a checkpoint would need twice as much as their records.</summary>
    public bool CallsForMemory(GroupSettings settings)
    {
        if (KeysShare > MaxKeysToLoad)
            return false;
        var useAfterLoading = UsedShare + KeysShare;
        if (!AllowsFile(settings) && useAfterLoading <= MaxUseAfterLoading)
            return true;
        var fitsEasily = KeysShare <= FewKeys && useAfterLoading <= RoomyUse;
        return StateBytes > 2L * settings.RollbackCheckpointBytes && (fitsEasily || CheckpointBytes > 2 * RecordBytes);
    }

    // The file has no older snapshots.
    private static bool AllowsFile(GroupSettings settings) => settings is { Tables.KeysAboveBytes: > 0, PastEntries: 0 };

    private bool HasSmallState(GroupSettings settings) => StateBytes <= settings.RollbackCheckpointBytes;
}
