using Akka.Actor.Setup;

namespace Akka.Smr.Storage.Disks;

/// <summary>The space of the volume that holds a folder, in bytes.</summary>
internal sealed record DiskSpace(string Folder, long Free, long Total)
{
    // A share alone would stop a large disk that has gigabytes left. A fixed size alone would make a small volume unusable.
    private const long MaxWorkingRoom = 128 << 20;
    private const long MaxWarningMargin = 384 << 20;

    /// <summary>Returns the default reserve: room for one more snapshot, and for the journal to write while it is trimmed.</summary>
    public long ReserveFor(long snapshotBytes) => Math.Min(Total / 10, MaxWorkingRoom) + snapshotBytes;

    /// <summary>Judges the free space. Leaving a condition takes a little more space than entering it, so that it does not flap.</summary>
    public SmrDiskCondition Judge(long reserve, SmrDiskCondition before)
    {
        var margin = Math.Min(Total / 10, MaxWarningMargin);
        return Free < reserve + Hysteresis(SmrDiskCondition.Full) ? SmrDiskCondition.Full
            : Free < reserve + margin + Hysteresis(SmrDiskCondition.Low) ? SmrDiskCondition.Low
            : SmrDiskCondition.Healthy;

        long Hysteresis(SmrDiskCondition condition) => before >= condition ? margin / 16 : 0;
    }
}

/// <summary>Replaces the measurement of all volumes of an actor system. The test kit uses it.</summary>
internal sealed class DiskSpaceSetup(Func<DiskSpace?> measure) : Setup
{
    public Func<DiskSpace?> Measure => measure;
}
