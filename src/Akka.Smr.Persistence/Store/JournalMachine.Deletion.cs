using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Store;

/// <content>Deletes data. A mark hides it at once, and a timer removes its rows in steps that do not hold up other commands.</content>
internal sealed partial class JournalMachine
{
    private const string SweepTimer = "sweep";

    /// <summary>The maximum number of events, or of parts, that one command removes.</summary>
    private const int SweepRows = 256;

    private static readonly TimeSpan SweepDelay = TimeSpan.FromMilliseconds(10);

    /// <summary>True while deleted events or blobs still have rows.</summary>
    private bool IsSweeping => _deletions.Range(1).Count > 0 || _deletedBlobs.Range(1).Count > 0;

    /// <summary>Deletes the events of a persistence id up to a number. Returns the reply, which is null.</summary>
    private object? DeleteTo(string persistenceId, long sequenceNr)
    {
        var stream = StreamOf(persistenceId);
        var mark = Math.Min(sequenceNr, stream.Highest);
        if (mark <= stream.DeletedTo)
            return null;
        stream.DeletedTo = mark;
        if (HasMarks)
            stream.LastOffset = LastOffsetOf(persistenceId, stream);
        UnlistIfEmpty(persistenceId, stream);
        SetStream(persistenceId, stream);
        if (RemoveEvents(persistenceId, mark, SweepRows) == SweepRows)
        {
            _deletions[persistenceId] = Numbers.ToRow(mark);
            StartSweep();
        }

        return null;
    }

    /// <summary>Removes the first events of an id up to a number, and returns how many there were.</summary>
    private int RemoveEvents(string persistenceId, long mark, int limit)
    {
        var rows = _numbers.Scan((persistenceId, 0), (persistenceId, mark + 1), limit);
        foreach (var (_, offset) in rows)
            RemoveEvent(Numbers.FromRow(offset));
        return rows.Count;
    }

    private void StartSweep()
    {
        if (!Timers.IsTimerActive(SweepTimer))
            Timers.StartSingleTimer(SweepTimer, new Sweep(), SweepDelay);
    }

    private object? Sweep()
    {
        var left = SweepRows;
        while (left > 0 && _deletions.Range(1) is [var (persistenceId, mark)])
        {
            left -= RemoveEvents(persistenceId, Numbers.FromRow(mark), left);
            if (left-- > 0)
                _deletions.Remove(persistenceId);
        }

        left = SweepRows;
        while (left > 0 && _deletedBlobs.Range(1) is [var (blob, row)])
        {
            var parts = (int)Numbers.FromRow(row);
            for (; parts > 0 && left > 0; left--)
                _parts.Remove((blob, --parts));
            if (parts > 0)
                _deletedBlobs[blob] = Numbers.ToRow(parts);
            else
                _deletedBlobs.Remove(blob);
        }

        if (IsSweeping)
            Timers.StartSingleTimer(SweepTimer, new Sweep(), SweepDelay);
        return null;
    }
}
