using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <content>The shard's side of a region's recovery, which corrects the slices of shards that have lost the end of their log.</content>
internal sealed partial class HandoverParticipant
{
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
            DiscardStaged();
        }

        return Describe();
    }

    public Holdings Describe() => new(
        Position,
        [.. Enumerable.Range(0, Slices.Count).Select(ShardOf)],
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
        if (Ownership.OutgoingBatch is { } batch)
        {
            var marked = fork is { } number ? batch with { Slices = Marked(batch.Slices, number) } : batch;
            FinishBatch(marked, isAccepted: batch.Slices.Keys.All(IsElsewhere));
        }

        Discard([.. Enumerable.Range(0, Slices.Count).Where(slice => Serves(slice) && IsElsewhere(slice))], owners);

        // A node may ask this shard for a slice that it never saw or that has moved on, and must be sent to the owner.
        var misdirected = Enumerable.Range(0, Slices.Count).Where(slice => IsElsewhere(slice) && ShardOf(slice) != owners[slice]
            && (ShardOf(slice) != 0 || owners[slice] != Slices.InitialShardOf(slice, options.InitialShards))).ToList();
        var missing = Enumerable.Range(0, Slices.Count).Where(slice => !IsElsewhere(slice) && !Serves(slice)).ToList();
        var offsets = SliceOffsets.None with { Fork = fork ?? shard.LastForkIndex };
        Ownership = Ownership with
        {
            Received = Ownership.Received.SetItems(missing.Select(slice => KeyValuePair.Create(slice, offsets))),
            MovedOut = Ownership.MovedOut.RemoveRange(missing)
                .SetItems(misdirected.Select(slice => KeyValuePair.Create(slice, owners[slice]))),
            IsUnconfirmed = false,
        };
        return true;

        bool IsElsewhere(int slice) => owners[slice] != options.Number;
    }

    private void Discard(HashSet<int> slices, IReadOnlyList<int> owners)
    {
        if (slices.Count == 0)
            return;
        foreach (var timer in shard.Timers.Where(timer => IsDiscarded(timer.Command)).ToList())
            shard.CancelTimer(timer.Key);
        foreach (var effect in shard.Effects.Where(effect => IsDiscarded(effect.Message)).ToList())
            shard.RemoveEffect(effect.Id);
        foreach (var slice in slices)
            Drop(slice);
        Ownership = Ownership with
        {
            Received = Ownership.Received.RemoveRange(slices),
            MovedOut = Ownership.MovedOut.SetItems(slices.Select(slice => KeyValuePair.Create(slice, owners[slice]))),
        };
        var serves = Serves;
        Sessions.Drop(name => !SessionNames.MayBeOf(name, serves));

        bool IsDiscarded(ReadOnlyMemory<byte> envelope) => AggregateEnvelopeCodec.SliceOf(envelope) is { } slice && slices.Contains(slice);
    }
}
