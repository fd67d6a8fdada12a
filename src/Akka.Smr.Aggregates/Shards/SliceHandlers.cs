using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Handles the messages that move and assign the slices of a shard.</summary>
internal sealed class SliceHandlers(ShardContext shard)
{
    public void Declare()
    {
        shard.Api.DeclareRedirect(payload => AggregateEnvelopeCodec.SliceOf(payload) is { } slice ? Redirect(slice, payload) : null);
        DeclareStep<AdvanceHandover>(static step => step.Handover.Number, shard.Handovers.Source.Advance);
        DeclareStep<TransferChunk>(static step => step.Batch.Handover, shard.Handovers.Target.Receive);
        DeclareStep<TransferPage>(static step => step.Chunk.Batch.Handover, step => shard.Handovers.Target.Receive(step.Chunk));
        DeclareStep<ForkedTransfer>(static step => step.Chunk.Batch.Handover, step => shard.Handovers.Target.Receive(step.Chunk));
        DeclareStep<KeyTransfer>(static step => step.Chunk.Batch.Handover, step => shard.Handovers.Target.Receive(step.Chunk));
        DeclareStep<RejectTransferBatch>(static step => step.Batch.Handover, shard.Handovers.Target.Reject);
        shard.DeclareCommand<StopHandovers>(shard.Handovers.Recovery.Stop);
        shard.DeclareCommand<GetSliceOwner>(
            request => shard.Redirect(request.Slice) ?? new WrongShard(shard.Handovers.ShardOf(request.Slice)));
        shard.DeclareCommand<AssignSlices>(assign => shard.Handovers.Recovery.Assign(assign, fork: null));
        shard.DeclareCommand<AssignForkedSlices>(assign => shard.Handovers.Recovery.Assign(assign.Assignment, assign.Fork));
        shard.Api.DeclareSuccession(shard.Handovers.Recovery.OnSuccession);
        shard.Api.DeclareSuccession(shard.Handovers.Recovery.MarkForked);
        shard.Api.Declare(new Handler<ReadTransferChunk>(shard.Handovers.Source.Read, isQuery: true));
    }

    private WrongShard? Redirect(int slice, ReadOnlyMemory<byte> payload) => shard.Redirect(slice)
        ?? (shard.Handovers.MinRouteIndexOf(slice) is > 0 and var min && AggregateEnvelopeCodec.RouteIndexOf(payload) < min
            ? new WrongShard(shard.Handovers.ShardOf(slice))
            : null);

    private void DeclareStep<T>(Func<T, long> handoverOf, Func<T, object> run) => shard.DeclareCommand<T>(
        step => shard.Handovers.Recovery.IsStopped(handoverOf(step))
            ? StateMachineApi.Fail("A recovery of the shard or its region has stopped this handover.")
            : run(step));
}
