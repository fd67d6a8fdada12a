using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Shards.Transactions;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>A shard's immutable record of one aggregate, as of a command. The next command creates a new record.</summary>
/// <param name="Sequence">The sequence number of the aggregate's last event.</param>
/// <param name="Metadata">The aggregate's timers, effects and import status.</param>
/// <param name="State">The user's state.</param>
internal sealed record AggregateRecord(long Sequence, AggregateMetadata Metadata, object? State)
{
    /// <summary>The record as serialized by <see cref="AggregateRecordCodec"/>, cached on first use.</summary>
    public byte[]? Bytes { get; set; }

    /// <summary>
    /// True if the state is stored without its unset members, because version 1.1 may have applied its last change too. A default that is
    /// added later does not apply to that format, so the log must determine it, and not the time at which a replica was upgraded.
    /// </summary>
    public bool OmitsMembers { get; init; }

    /// <summary>
    /// The position of the last event; the default value if that event has no links. Only the record in the store has it, because a
    /// speculation or a lock cannot know where its events will be.
    /// </summary>
    public ShardFeedOffset LastEvent { get; init; }

    /// <summary>True if the record is equivalent to an aggregate that does not exist.</summary>
    public bool IsEmpty => !Exists && Transactions is null;

    /// <summary>False if the record holds nothing but transactions. It then has no state.</summary>
    public bool Exists => Sequence != 0 || !Metadata.IsEmpty;

    /// <summary>The aggregate's lock, and the commits whose home it is; null if it has neither.</summary>
    public OpenTransactions? Transactions { get; init; }

    /// <summary>True if a transaction that changes the aggregate may have committed without being applied here.</summary>
    public bool HasPendingChanges => Transactions?.Lock is { HasChanges: true };

    /// <summary>Adds transactions to a record that has none. Null stands for an aggregate that does not exist.</summary>
    public static AggregateRecord? With(AggregateRecord? record, OpenTransactions open) =>
        open.IsEmpty ? record : (record ?? new AggregateRecord(0, default, null)) with { Transactions = open, Bytes = null };

    /// <summary>Returns the record with a <see cref="LastEvent"/>.</summary>
    public AggregateRecord EndingAt(ShardFeedOffset lastEvent) =>
        lastEvent == LastEvent ? this : this with { LastEvent = lastEvent, Bytes = null };

    /// <summary>Returns the record as the user's handlers see it; null if the aggregate does not exist.</summary>
    public AggregateRecord? WithoutTransactions() => Transactions is null ? this : Exists ? new(Sequence, Metadata, State) : null;

    /// <summary>Returns the record with its state converted, and also the state that its lock has staged.</summary>
    public AggregateRecord Convert(Func<object?, object?> convert) => new(Sequence, Metadata, Exists ? convert(State) : null)
    {
        LastEvent = LastEvent,
        Transactions = Transactions is { Lock: { Staged: { } staged } held } open
            ? open with { Lock = held with { Staged = staged.Convert(convert) } }
            : Transactions,
    };
}
