namespace Akka.Smr.Aggregates.Protocol;

/// <summary>
/// Imports an aggregate's events from another system. The aggregate accepts no commands until the import is complete. Events keep their
/// original sequence numbers. Duplicates are skipped, and events after a gap are ignored. The reply is the aggregate's last sequence
/// number.
/// </summary>
/// <param name="After">The sequence number before the first event; with a snapshot, that of the last event included in it.</param>
/// <param name="Events">The events after that number.</param>
internal sealed record ImportEvents(long After, IReadOnlyList<ImportedEvent> Events)
{
    /// <summary>The state as of <see cref="After"/>; null if there is no snapshot.</summary>
    public object? Snapshot { get; init; }

    /// <summary>
    /// Identifies the source's snapshot from which the aggregate's state must derive; zero for any. If it derives from another, it is
    /// computed again from <see cref="Snapshot"/> and the events after it. If this command lacks any of those, it changes nothing, and the
    /// reply is the bitwise complement of the sequence number.
    /// </summary>
    public long SnapshotId { get; init; }

    /// <summary>True to refuse this command if the events of all batches so far would leave a timer pending.</summary>
    public bool RefusesTimers { get; init; }

    /// <summary>True for the last batch, after which the aggregate accepts commands.</summary>
    public bool IsComplete { get; init; }

    /// <summary>
    /// True if the event handlers start timers and effects. Set only in commands written by older versions, whose logs must replay with the
    /// same results.
    /// </summary>
    public bool StartsScheduledWork { get; init; }
}

/// <summary>An imported event.</summary>
/// <param name="Event">The event, converted for this aggregate.</param>
/// <param name="UtcTicks">The time at which the event was originally written.</param>
internal readonly record struct ImportedEvent(object Event, long UtcTicks)
{
    /// <summary>The events that share this event's sequence number.</summary>
    public IReadOnlyList<object> Parts => Event is EventGroup group ? group.Events : [Event];
}

/// <summary>The events into which an event adapter has split one stored event; none if it has dropped the event.</summary>
internal sealed record EventGroup(IReadOnlyList<object> Events);

/// <summary>
/// An import that contains an <see cref="EventGroup"/>. Version 1.0.0 cannot apply that and does not know this type, so the command is not
/// admitted to the log while a member of that version rejects it.
/// </summary>
internal sealed record AdaptedImport(ImportEvents Import);

/// <summary>
/// A step in sending an import that exceeds one command. Only the leader's memory has the parts, and the log gets the decision about the
/// whole import. A step with bytes is answered with the number of bytes that the leader has, which is the next offset.
/// </summary>
/// <param name="Hash">Identifies the import by its content.</param>
/// <param name="Length">The size of the serialized import. Zero discards the parts.</param>
/// <param name="Offset">The position of the bytes.</param>
/// <param name="Bytes">The part. A step without bytes runs the import, and gets its reply or <see cref="Incomplete"/>.</param>
internal sealed record ImportPart(ulong Hash, int Length, int Offset, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The reply of a leader that lacks parts.</summary>
    public const long Incomplete = long.MinValue;

    /// <summary>The largest <see cref="Length"/>.</summary>
    public const int MaxLength = StateMachines.Decisions.DecisionDraft.MaxStateBytes;
}

/// <summary>A query for the last imported event number of an imported aggregate that has ended. The reply is zero for other ids.</summary>
internal sealed record GetEndedImport
{
    public static GetEndedImport Instance { get; } = new();
}
