using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <content>Handles aggregates that move between shards.</content>
internal sealed partial class ShardActor
{
    // The estimated size of a session's objects and name. With the default limits, a shard splits before its session table is full.
    private const int BytesPerSession = 600;

    private readonly HandoverParticipant _slices;

    // The offsets of the current aggregate's slice.
    private SliceOffsets _offsets = SliceOffsets.None;
    private long _commands;

    /// <summary>
    /// The slice ownership as snapshot parts. Empty for a shard without handovers, so that its snapshot and digest match those of versions
    /// that do not support handovers.
    /// </summary>
    private SliceOwnership[] OwnershipParts => ReferenceEquals(_slices.Ownership, SliceOwnership.Untouched) ? [] : [_slices.Ownership];

    private ForkedSlices[] ForkParts => _slices.HasForkedSlices ? [new ForkedSlices()] : [];

    // Declared before the aggregate's handlers, because a proxy uses the first matching type and an aggregate may handle any object.
    private void DeclareHandovers()
    {
        _api.DeclareRedirect(payload => AggregateEnvelopeCodec.SliceOf(payload) is { } slice ? Redirect(slice) : null);
        DeclareHandoverStep<AdvanceHandover>(static step => step.Handover.Number, _slices.Source.Advance);
        DeclareHandoverStep<TransferChunk>(static step => step.Batch.Handover, _slices.Target.Receive);
        DeclareHandoverStep<TransferPage>(static step => step.Chunk.Batch.Handover, step => _slices.Target.Receive(step.Chunk));
        DeclareHandoverStep<ForkedTransfer>(static step => step.Chunk.Batch.Handover, step => _slices.Target.Receive(step.Chunk));
        DeclareHandoverStep<KeyTransfer>(static step => step.Chunk.Batch.Handover, step => _slices.Target.Receive(step.Chunk));
        DeclareHandoverStep<RejectTransferBatch>(static step => step.Batch.Handover, _slices.Target.Reject);
        DeclareShardCommand<StopHandovers>(_slices.Recovery.Stop);
        DeclareShardCommand<GetSliceOwner>(request => Redirect(request.Slice) ?? new WrongShard(_slices.ShardOf(request.Slice)));
        DeclareShardCommand<AssignSlices>(assign => _slices.Recovery.Assign(assign, fork: null));
        DeclareShardCommand<AssignForkedSlices>(assign => _slices.Recovery.Assign(assign.Assignment, assign.Fork));
        DeclareShardCommand<PurgeFeed>(purge => _api.PurgeFeed(purge.UpTo));
        DeclareShardCommand<PurgeReplies>(purge => ShardPurge.RedactReplies(purge, _api, _store.Keys));
        _api.Declare(new Handler<CountOrphanedEffects>(_ => ShardPurge.CountOrphanedEffects(_api, _store), isQuery: true));
        _api.DeclareSuccession(_slices.Recovery.OnSuccession);
        _api.DeclareSuccession(_slices.Recovery.MarkForked);
        _api.Declare(new Handler<ReadTransferChunk>(_slices.Source.Read, isQuery: true));
        _api.Declare(new Handler<GetShardStats>(_ => Measure(), isQuery: true));
    }

    private void DeclareHandoverStep<T>(Func<T, long> handoverOf, Func<T, object> run) => DeclareShardCommand<T>(
        step => _slices.Recovery.IsStopped(handoverOf(step))
            ? Fail("A recovery of the shard or its region has stopped this handover.")
            : run(step));

    private WrongShard? Redirect(int slice) => _slices.Ownership.IsUnconfirmed ? new WrongShard(0)
        : _slices.Serves(slice) ? null : new WrongShard(_slices.ShardOf(slice));

    /// <summary>Shifts the index and time to those of an aggregate's slice. Returns a redirect if the slice is not served here.</summary>
    private WrongShard? Enter(string id)
    {
        var slice = Slices.Of(id);
        _offsets = _slices.OffsetsOf(slice);
        Apply.Shift = (_offsets.Index, _offsets.Ticks);
        return Redirect(slice);
    }

    private AggregateMetadata AfterEvent(string id, AggregateMetadata metadata) => metadata.AfterEvent(_slices.ForkOf(Slices.Of(id)));

    private ShardStats Measure()
    {
        var sessions = _api.Sessions;
        var bytes = _store.EstimateBytes() + _store.Keys.BytesInMemory + sessions.ReplyBytes + ((long)sessions.Count * BytesPerSession);
        return new ShardStats(
            Enumerable.Range(0, Slices.Count).Count(_slices.Serves), _store.Count, bytes, _commands + _changes.Applied, Apply.ClusterTime)
        {
            Locks = TransactionTimers().Count(static timer => timer.IsOfLock),
        };
    }
}
