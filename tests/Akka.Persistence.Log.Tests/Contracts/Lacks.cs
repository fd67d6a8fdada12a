namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>The parts of the contract that a journal or snapshot store does not fulfil.</summary>
[Flags]
public enum Lacks
{
    Nothing = 0,

    /// <summary>It loses its data when the process exits.</summary>
    Durability = 1,

    /// <summary>It stores objects instead of bytes, so it rejects no payload.</summary>
    Serialization = 2,

    /// <summary>It does not return the writer GUID of an event.</summary>
    Writers = 4,

    /// <summary>It does not report the highest sequence number when a replay starts after the last event.</summary>
    HighestAfterLastEvent = 8,

    /// <summary>It fails a write that contains only deferred messages.</summary>
    EmptyWrites = 16,

    /// <summary>After all events were deleted, it also deletes events written later.</summary>
    WritesAfterDeletion = 32,

    /// <summary>It returns snapshots below the requested minimum sequence number.</summary>
    LowerBounds = 64,
}
