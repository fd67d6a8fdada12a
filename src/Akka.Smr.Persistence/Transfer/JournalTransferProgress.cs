namespace Akka.Smr.Persistence;

/// <summary>The steps of an import or export, in order.</summary>
public enum JournalTransferStep
{
    /// <summary>Copies the events after the last copied one.</summary>
    CopyingEvents,

    /// <summary>Copies new and changed snapshots, and removes deleted ones. <c>Finish</c> also compares their bytes.</summary>
    CopyingSnapshots,

    /// <summary>Compares all events, and corrects the copy. Only <c>Finish</c> has this step.</summary>
    VerifyingEvents,

    /// <summary>Copies the highest sequence number of each persistence id. Only <c>Finish</c> has this step.</summary>
    CopyingHighestNumbers,

    /// <summary>The call has succeeded.</summary>
    Done,
}

/// <summary>The progress of one call of an import or export. The last value is the call's result.</summary>
public sealed record JournalTransferProgress
{
    /// <summary>The current step.</summary>
    public JournalTransferStep Step { get; init; }

    /// <summary>The offset up to which events were copied or verified.</summary>
    public long Offset { get; init; }

    /// <summary>The last offset of the source when the call started. In an import from a plugin, that of the target.</summary>
    public long LastOffset { get; init; }

    /// <summary>The number of events that the call has written.</summary>
    public long CopiedEvents { get; init; }

    /// <summary>The number of copied events that the call has removed, because the source has deleted them.</summary>
    public long RemovedEvents { get; init; }

    /// <summary>The number of events that were found equal on both sides. After <c>Finish</c>, it is the number of all events.</summary>
    public long VerifiedEvents { get; init; }

    /// <summary>The number of snapshots that the call has written.</summary>
    public long CopiedSnapshots { get; init; }

    /// <summary>The number of snapshots that were found equal on both sides.</summary>
    public long VerifiedSnapshots { get; init; }

    /// <summary>Describes the progress in one line.</summary>
    public override string ToString() =>
        $"{Step}: offset {Offset} of {LastOffset}; events: {CopiedEvents} copied, {RemovedEvents} removed, {VerifiedEvents} verified; "
        + $"snapshots: {CopiedSnapshots} copied, {VerifiedSnapshots} verified";
}
