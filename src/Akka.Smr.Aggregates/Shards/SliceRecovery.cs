using System.Collections.Immutable;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// The shard's side of a region's restore or recovery. A shard that may have lost the end of its log stays out of service, or out of
/// transactions, until it has been compared with the others and its slices are corrected.
/// </summary>
internal sealed class SliceRecovery(HandoverParticipant owner, StateMachineApi shard, ShardOptions options)
{
    private SliceOwnership Ownership
    {
        get => owner.Ownership;
        set => owner.Ownership = value;
    }

    private TransactionClock Clock
    {
        get => owner.Clock;
        set => owner.Clock = value;
    }

    private HandoverPosition Position => new(Ownership.Decided?.Batch ?? default, Ownership.Closed, Ownership.OutgoingBatch?.Id);

    /// <summary>Takes a recovered shard out of service, because the lost part of its log may have given slices away.</summary>
    public void OnSuccession(Succession succession)
    {
        if (!succession.IsRecovery)
            return;

        // An outgoing batch that returns brings its timers back.
        succession.SuspendsScheduledWork = true;
        Ownership = Ownership with { IsUnconfirmed = true };
    }

    /// <summary>Records a fork of the shard in the slices that it has received or is sending. They take it to their next shards.</summary>
    public void MarkForked(Succession succession)
    {
        if (Ownership is { Received.IsEmpty: true, OutgoingBatch: null })
            return;
        Ownership = Ownership with
        {
            Received = Marked(Ownership.Received, succession.ForkIndex),
            OutgoingBatch =
                Ownership.OutgoingBatch is { } batch ? batch with { Slices = Marked(batch.Slices, succession.ForkIndex) } : null,
        };
    }

    /// <summary>
    /// Returns true if the shard must refuse the requests of a handover. A recovered shard could otherwise pass on an outdated copy of a
    /// slice, or make that copy look like the latest.
    /// </summary>
    public bool IsStopped(long handover) => Ownership.IsUnconfirmed || (Ownership.Stopped > 0 && handover <= Ownership.Stopped);

    public Holdings Stop(StopHandovers command)
    {
        if (command.UpTo > Ownership.Stopped)
        {
            Ownership = Ownership with { Stopped = command.UpTo, IncomingChunks = [] };
            owner.Target.DiscardStaged();
        }

        return Describe();
    }

    public Holdings Describe() => new(
        Position,
        [.. Enumerable.Range(0, Slices.Count).Select(owner.ShardOf)],
        Ownership.OutgoingBatch?.To ?? 0,
        [.. Ownership.OutgoingBatch?.Slices.Keys ?? []],
        Ownership.IsUnconfirmed)
    {
        Transactions = Ownership.Transactions,
    };

    public object Assign(AssignSlices command, long? fork)
    {
        var owners = command.Owners;

        // A repeated command finds the open batch ended.
        if ((command.Expected != Position && command.Expected with { Outgoing = null } != Position) || owners.Count != Slices.Count)
            return false;
        shard.InvalidateDecisions();
        owner.Past.OnAssigned();
        if (Ownership.OutgoingBatch is { } batch)
        {
            var marked = fork is { } number ? batch with { Slices = Marked(batch.Slices, number) } : batch;
            owner.Source.FinishBatch(marked, isAccepted: batch.Slices.Keys.All(IsElsewhere));
        }

        Discard([.. Enumerable.Range(0, Slices.Count).Where(slice => owner.Serves(slice) && IsElsewhere(slice))], owners);

        // A node may ask this shard for a slice that it never saw or that has moved on, and must be sent to the owner.
        var misdirected = Enumerable.Range(0, Slices.Count).Where(slice => IsElsewhere(slice) && owner.ShardOf(slice) != owners[slice]
            && (owner.ShardOf(slice) != 0 || owners[slice] != Slices.InitialShardOf(slice, options.InitialShards))).ToList();
        var missing = Enumerable.Range(0, Slices.Count).Where(slice => !IsElsewhere(slice) && !owner.Serves(slice)).ToList();
        var offsets = SliceOffsets.None with { Fork = fork ?? shard.LastForkIndex };
        Ownership = Ownership with
        {
            Received = Ownership.Received.SetItems(missing.Select(slice => KeyValuePair.Create(slice, offsets))),
            MovedOut = Ownership.MovedOut.RemoveRange(missing)
                .SetItems(misdirected.Select(slice => KeyValuePair.Create(slice, owners[slice]))),
            IsUnconfirmed = false,
            ConfirmedAt = Ownership.IsUnconfirmed || missing.Count > 0 ? owner.RouteFence : Ownership.ConfirmedAt,
        };
        return true;

        bool IsElsewhere(int slice) => owners[slice] != options.Number;
    }

    /// <summary>
    /// Keeps a restored shard out of all transactions if it shares any with another region, which may have been restored to another moment.
    /// Any other shard stays out only of those with other regions. The shards of one region are always restored to the same moment.
    /// </summary>
    public void RequireVerification(Succession succession)
    {
        if (succession.IsRecovery)
            return;
        Clock = Clock with
        {
            IsUnverified = Clock.IsUnverified || Clock.Dependencies.Keys.Any(group => TransactionClock.RegionOf(group) != options.Region),
            Restored = Clock.Restored?.AfterRestore(Clock.Stamp) ?? new RestoredStamps(Clock.Stamp),
        };
    }

    /// <summary>Applies only while the shard is out of service, so that a late duplicate has no effect.</summary>
    public Holdings RequireComparison(AwaitComparison command)
    {
        if (Ownership.IsUnconfirmed)
            Clock = Clock with { Restored = (Clock.Restored ?? new(long.MaxValue)).AfterRecovery(Clock.Stamp, command.Except) };
        return Describe();
    }

    public bool Confirm(ConfirmTransactions command)
    {
        if (Clock.IsUnverified || command.Stamp > Clock.Stamp)
            Clock = Clock.Advance(command.Stamp, fence: 0, []) with { IsUnverified = false };
        if (Clock.Restored is { } restored)
            Clock = Clock with { Restored = restored.AfterComparison(command.ComparedWith, command.Stamp) };
        foreach (var position in command.AcceptedCalls)
            owner.Calls.Accept(position);
        return true;
    }

    private static ImmutableSortedDictionary<int, SliceOffsets> Marked(ImmutableSortedDictionary<int, SliceOffsets> slices, long fork) =>
        slices.ToImmutableSortedDictionary(static slice => slice.Key, slice => slice.Value with { Fork = fork });

    private void Discard(HashSet<int> slices, IReadOnlyList<int> owners)
    {
        if (slices.Count == 0)
            return;
        foreach (var timer in shard.Timers.Where(timer => IsDiscarded(timer.Command)).ToList())
            shard.CancelTimer(timer.Key);
        foreach (var effect in shard.Effects.Where(effect => IsDiscarded(effect.Message)).ToList())
            shard.RemoveEffect(effect.Id);
        foreach (var slice in slices)
            owner.Drop(slice);
        Ownership = Ownership with
        {
            Received = Ownership.Received.RemoveRange(slices),
            MovedOut = Ownership.MovedOut.SetItems(slices.Select(slice => KeyValuePair.Create(slice, owners[slice]))),
        };
        var serves = owner.Serves;
        shard.Sessions.Drop(name => !SessionNames.MayBeOf(name, serves));

        bool IsDiscarded(ReadOnlyMemory<byte> envelope) => AggregateEnvelopeCodec.SliceOf(envelope) is { } slice && slices.Contains(slice);
    }
}
