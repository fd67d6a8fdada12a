using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Shards.Calls;
using Akka.Smr.Aggregates.Shards.Stamps;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Tracks which slices a shard serves, and its transaction clock, which a slice takes with it when it moves.</summary>
/// <remarks>
/// No slice is ever served by two shards or lost. The source takes a batch's slices out of service and keeps their data. The target accepts
/// or rejects the batch permanently, at one entry of its log. The source drops the slices or resumes serving them only on the decision
/// about that same batch. Any message may be duplicated or arbitrarily delayed.
/// </remarks>
internal sealed class HandoverParticipant(
    StateMachineApi shard, ApplyContext apply, AggregateStore store, AggregateRecordCodec codec, ShardOptions options,
    Actor.ActorSystem system)
{
    public ShardPast Past => field ??= new(this, shard, codec, options, system);

    public HandoverSource Source => field ??= new(this, shard, apply, store, codec, options);

    public HandoverTarget Target => field ??= new(this, shard, apply, store, options);

    public SliceRecovery Recovery => field ??= new(this, shard, options);

    public CallDependencies Calls { get; } = new();

    public SliceOwnership Ownership { get; set; } = SliceOwnership.Untouched;

    public TransactionClock Clock
    {
        get => Ownership.Transactions ?? TransactionClock.Zero;
        set => Ownership = Ownership with { Transactions = value };
    }

    /// <summary>
    /// False if the aggregates may date from release 1.0.0. A shard that was added to a region is a new group, so it learns that from the
    /// first batch that it receives.
    /// </summary>
    public bool IsSourceChecked => options.Number <= options.InitialShards || Ownership.HasCheckedSource;

    /// <summary>True if a slice that the shard has received, or is sending, has a <see cref="SliceOffsets.Fork"/>.</summary>
    public bool HasForkedSlices =>
        Ownership.Received.Values.Concat(Ownership.OutgoingBatch?.Slices.Values ?? []).Any(static offsets => offsets.Fork != 0);

    /// <summary>The index of the running command, or zero while a replica may ignore <see cref="AggregateCommand.RouteIndex"/>.</summary>
    public long RouteFence => shard.IsStrictCommand ? apply.Index : 0;

    /// <summary>Returns the lowest <see cref="AggregateCommand.RouteIndex"/> that a command for a served slice may have.</summary>
    public long MinRouteIndexOf(int slice) => Math.Max(OffsetsOf(slice).ReturnedAt, Ownership.ConfirmedAt);

    public void Restore(SliceOwnership ownership)
    {
        Ownership = ownership;
        Source.ClearCache();
    }

    public bool Serves(int slice) => ShardOf(slice) == options.Number;

    /// <summary>Returns the shard that serves a slice, as far as is known here; zero for none.</summary>
    public int ShardOf(int slice) => Ownership.MovedOut.TryGetValue(slice, out var target) ? target
        : Slices.InitialShardOf(slice, options.InitialShards) == options.Number || Ownership.Received.ContainsKey(slice) ? options.Number
        : 0;

    public SliceOffsets OffsetsOf(int slice) => Ownership.Received.TryGetValue(slice, out var offsets) ? offsets : SliceOffsets.None;

    /// <summary>Returns the <see cref="SliceOffsets.Fork"/> of a served slice. One that has never moved has the shard's own.</summary>
    public long ForkOf(int slice) => Ownership.Received.TryGetValue(slice, out var offsets) ? offsets.Fork : shard.LastForkIndex;

    /// <summary>Returns the applied version of an aggregate whose last event has no links, and so no version; otherwise null.</summary>
    public AggregateVersion? UnlinkedVersionOf(string id) =>
        store.Peek(id) is { Sequence: > 0, LastEvent.Offset: 0 } record ? record.Metadata.VersionAt(record.Sequence) : null;

    /// <summary>Removes every record of the transactions and calls with a region.</summary>
    public void Forget(string region)
    {
        Calls.Forget(region);
        if (Clock.Dependencies.Keys.Where(group => TransactionClock.RegionOf(group) == region).ToList() is [_, ..] groups)
            Clock = Clock with { Dependencies = Clock.Dependencies.RemoveRange(groups) };
    }

    /// <summary>Starts serving slices whose aggregates and sessions are stored here.</summary>
    public void Serve(TransferBatch batch)
    {
        shard.InvalidateDecisions();
        AdoptClock(batch);
        foreach (var timer in batch.Timers)
            shard.ImportTimer(timer.Key, timer.Command, timer.LeftTicks, timer.IntervalTicks);
        foreach (var effect in batch.Calls)
            shard.ImportEffect(effect);
        Ownership = Ownership with
        {
            Received = Ownership.Received.SetItems(
                batch.Slices.Select(slice => KeyValuePair.Create(slice.Key, FromNow(slice.Key, slice.Value)))),
            MovedOut = Ownership.MovedOut.RemoveRange(batch.Slices.Keys),
        };

        SliceOffsets FromNow(int slice, SliceOffsets offsets) => offsets with
        {
            ReturnedAt = Ownership.MovedOut.ContainsKey(slice) ? RouteFence : 0,
            Index = offsets.Index - apply.Index,
            Ticks = offsets.Ticks - apply.ClusterTime.Ticks,
            PreviousFeedOffsets = [.. offsets.PreviousFeedOffsets.Where(feed => feed.Shard != options.Number && feed.Offset > 0)],
        };
    }

    public void Drop(int slice)
    {
        store.Drop(slice);
        store.Keys.Drop(slice);
        Past.Records?.Drop(slice);
    }

    private void AdoptClock(TransferBatch batch)
    {
        if (batch.Stamp > 0)
            Clock = Clock.Advance(batch.Stamp, batch.Fence, []);
        if (batch.ComparedWith is { } compared && Clock.Restored is null)
            Clock = Clock with { Restored = RestoredStamps.OfNewShard(compared) };
    }
}
