using System.Collections.Immutable;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>The data that a shard keeps about an aggregate besides its state and events.</summary>
/// <param name="CreatedAtIndex">
/// The index of the command that created the aggregate. Distinguishes it from other aggregates that had the same id.
/// </param>
/// <param name="PendingEffects">The number of its effects that have no reply yet.</param>
/// <param name="Timers">The names of its timers; null for none.</param>
internal readonly record struct AggregateMetadata(long CreatedAtIndex, int PendingEffects, ImmutableSortedSet<string>? Timers)
{
    private static readonly ImmutableSortedSet<string> NoTimers = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The sequence number of the last imported event; zero if the aggregate was not imported.</summary>
    public long LastImported { get; init; }

    /// <summary>The <see cref="AggregateEvent.MissingBefore"/> of the next event. It is not part of the shard's digest.</summary>
    public long Unpublished { get; init; }

    /// <summary>The <see cref="Protocol.ImportEvents.SnapshotId"/> of an incomplete import. It is not part of the digest.</summary>
    public long SnapshotId { get; init; }

    /// <summary>The timers that the events of an incomplete import would have left pending. They are not part of the digest.</summary>
    public ImmutableSortedSet<string>? UnstartedTimers { get; init; }

    /// <summary>True while the import is incomplete.</summary>
    public bool IsImporting { get; init; }

    /// <summary>The <see cref="Protocol.SliceOffsets.Fork"/> of the aggregate's slice at its last event.</summary>
    public long Fork { get; init; }

    /// <summary>
    /// The <see cref="Definitions.EventHash"/> of its events. It is not part of the digest, because a slice may move to a shard whose level
    /// is lower, and a replica of version 1.3.0 drops the hash.
    /// </summary>
    public ulong EventHash { get; init; }

    public bool IsEmpty => PendingEffects == 0 && Timers is null;

    /// <summary>Adds a name to a set of timers, which is null while it is empty.</summary>
    public static ImmutableSortedSet<string> Add(ImmutableSortedSet<string>? timers, string timer) => (timers ?? NoTimers).Add(timer);

    /// <summary>Returns the metadata after an event.</summary>
    /// <param name="fork">The fork of the slice; zero changes nothing.</param>
    /// <param name="eventHash">The hash that includes the event. Only a decision has one.</param>
    public AggregateMetadata AfterEvent(long fork, ulong eventHash = Definitions.EventHash.None) =>
        this with { Fork = fork == 0 ? Fork : fork, EventHash = eventHash };

    /// <summary>
    /// Returns the version at an event. A fork issues the lost sequence numbers again, so the first event after it changes the incarnation.
    /// </summary>
    public AggregateVersion VersionAt(long sequence) => sequence > 0 ? new(CreatedAtIndex + Fork, sequence) : AggregateVersion.None;

    /// <summary>Returns a copy with the given timer.</summary>
    public AggregateMetadata With(string timer) => this with { Timers = Add(Timers, timer) };

    /// <summary>Returns a copy without the given timer.</summary>
    public AggregateMetadata Without(string timer) => this with { Timers = Timers?.Remove(timer) is { Count: > 0 } left ? left : null };
}
