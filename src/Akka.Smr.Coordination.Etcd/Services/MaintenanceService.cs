using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Etcd.Members;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Model.Health;
using Akka.Smr.Retries;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>etcd's Maintenance service: status, alarms, hashes, backups and leadership.</summary>
internal sealed class MaintenanceService(EtcdServiceContext etcd) : Maintenance.MaintenanceBase
{
    /// <summary>The etcd version whose API is implemented. Clients use it to decide which features they may use.</summary>
    public const string ApiVersion = "3.5.13";

    public override async Task<StatusResponse> Status(StatusRequest request, ServerCallContext context)
    {
        var replica = await etcd.Members.Read(context.CancellationToken).ConfigureAwait(false);
        var store = await etcd.Store.Query<StoreStatus>(new GetStoreStatus(), allowStale: true, context.CancellationToken)
            .ConfigureAwait(false);
        var answer = new StatusResponse
        {
            Header = await etcd.Members.CompleteHeader(store.Header).ConfigureAwait(false),
            Version = ApiVersion,
            DbSize = store.KeyBytes + store.HistoryBytes,
            DbSizeInUse = store.KeyBytes,
            Leader = replica.Leader is { Length: > 0 } leader ? etcd.Members.IdOfMember(leader) : 0,
            RaftIndex = (ulong)replica.CommitIndex,
            RaftTerm = (ulong)replica.Term,
            RaftAppliedIndex = (ulong)replica.AppliedIndex,
            IsLearner = replica.Members.Any(member => member.Name == replica.Node && member.IsLearner()),
        };
        if (replica.Fault is { } fault)
            answer.Errors.Add(fault);
        if (SpaceAlarms.IsFull(replica))
            answer.Errors.Add($"memberID:{answer.Header.MemberId} alarm:NOSPACE ");
        return answer;
    }

    /// <summary>An alarm lasts exactly as long as its cause, so there is never one to deactivate.</summary>
    public override async Task<AlarmResponse> Alarm(AlarmRequest request, ServerCallContext context)
    {
        if (request.Action == AlarmRequest.Types.AlarmAction.Activate)
            return await base.Alarm(request, context).ConfigureAwait(false);
        var answer = new AlarmResponse { Header = await etcd.Members.CompleteHeader(null).ConfigureAwait(false) };
        if (request is { Action: AlarmRequest.Types.AlarmAction.Get, Alarm: AlarmType.None or AlarmType.Nospace })
        {
            foreach (var name in await SpaceAlarms.Read(etcd.Members, context.CancellationToken).ConfigureAwait(false))
                answer.Alarms.Add(new AlarmMember { MemberId = etcd.Members.IdOfMember(name), Alarm = AlarmType.Nospace });
        }

        return answer;
    }

    /// <summary>Takes a snapshot on this member, which lets it release the disk space of compacted revisions.</summary>
    public override async Task<DefragmentResponse> Defragment(DefragmentRequest request, ServerCallContext context)
    {
        var replica = await etcd.Members.Read(context.CancellationToken).ConfigureAwait(false);
        if (replica.SnapshotIndex < replica.AppliedIndex && replica.Members.FirstOrDefault(one => one.Name == replica.Node) is { } own)
            (await etcd.Members.Group.TakeSnapshotOn(own, context.CancellationToken).ConfigureAwait(false)).ValueOrThrow();
        return new DefragmentResponse { Header = await etcd.Members.CompleteHeader(null).ConfigureAwait(false) };
    }

    public override async Task<HashResponse> Hash(HashRequest request, ServerCallContext context)
    {
        var keys = await HashKV(new HashKVRequest(), context).ConfigureAwait(false);
        return new HashResponse { Header = keys.Header, Hash = keys.Hash };
    }

    public override async Task<HashKVResponse> HashKV(HashKVRequest request, ServerCallContext context)
    {
        var store = await etcd.Store.LocalStatus(context.CancellationToken).ConfigureAwait(false);
        var revision = request.Revision > 0 ? request.Revision : store.Header.Revision;
        return new HashKVResponse
        {
            Header = await etcd.Members.CompleteHeader(store.Header).ConfigureAwait(false),
            Hash = await KeyHash.At(etcd.Store, revision, context.CancellationToken).ConfigureAwait(false),
            CompactRevision = store.CompactRevision > 0 ? store.CompactRevision : -1,
            HashRevision = revision,
        };
    }

    /// <summary>As in etcd, it needs no leader, so that the data of a last member can be saved.</summary>
    public override async Task Snapshot(
        SnapshotRequest request, IServerStreamWriter<SnapshotResponse> responseStream, ServerCallContext context)
    {
        if (await SnapshotDownload.Send(etcd.Members.Group, responseStream, context.CancellationToken).ConfigureAwait(false))
            return;
        AuditedCall.Of(etcd.Audit, context, request).Warn(
            "was taken without a leader. It may lack acknowledged writes, and may have entries that were never committed. Take another "
            + "when the group has a leader.");
    }

    public override async Task<MoveLeaderResponse> MoveLeader(MoveLeaderRequest request, ServerCallContext context)
    {
        var group = await etcd.Members.Read(context.CancellationToken).ConfigureAwait(false);
        var target = group.Members.FirstOrDefault(member => etcd.Members.IdOfMember(member.Name) == request.TargetId);
        if (target is null || target.IsLearner() || target.IsWitness())
            throw new RpcException(EtcdError.BadTransferee);
        if (target.Name != group.Leader)
            (await etcd.Members.Group.TransferLeadership(target.Name, context.CancellationToken).ConfigureAwait(false)).ValueOrThrow();
        return new MoveLeaderResponse { Header = await etcd.Members.CompleteHeader(null).ConfigureAwait(false) };
    }
}
