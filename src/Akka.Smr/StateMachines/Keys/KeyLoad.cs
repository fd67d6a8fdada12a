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
    /// <summary>The <see cref="UsedShare"/> from which keys move to a file earlier.</summary>
    public const double HalfFull = 0.5;

    private const int OverheadBytes = 150;

    // A checkpoint needs about this many copies of the serialized state at once.
    private const int StateCopies = 4;

    /// <summary>The share of the heap that is in use, by all groups and by the host.</summary>
    public double UsedShare { get; init; }

    /// <summary>The size of the keys in memory. They also have it while they move, in either direction.</summary>
    public long MemoryBytes => RecordBytes + (Count * OverheadBytes);

    private double HeapShare => (double)MemoryBytes / HeapBytes;

    private bool IsHeapHalfFull => UsedShare >= HalfFull;

    private bool HasRoomForCheckpoint => UsedShare + ((double)StateCopies * StateBytes / HeapBytes) <= 0.85;

    public bool CallsForFile(GroupSettings settings) =>
        AllowsFile(settings) && RecordBytes * (IsHeapHalfFull ? 8 : 1) >= settings.Tables.KeysAboveBytes && HeapShare <= 0.6
        && (StateBytes <= settings.RollbackCheckpointBytes
            || ((HeapShare > 0.25 || IsHeapHalfFull) && StateBytes <= RecordBytes / 4 && HasRoomForCheckpoint));

    /// <summary>The keys need room, unless the copies of the state that the file needs would take as much.</summary>
    public bool CallsForMemory(GroupSettings settings) => HeapShare <= 0.5
        && ((!AllowsFile(settings) && UsedShare + HeapShare <= 0.7)
            || (StateBytes > 2L * settings.RollbackCheckpointBytes
                && ((HeapShare <= 0.15 && UsedShare + HeapShare <= 0.25) || StateBytes > RecordBytes / 2)));

    // The file has no older snapshots.
    private static bool AllowsFile(GroupSettings settings) => settings is { Tables.KeysAboveBytes: > 0, PastEntries: 0 };
}
