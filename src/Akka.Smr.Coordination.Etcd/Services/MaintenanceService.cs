using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Model.Health;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>etcd's Maintenance service, which reports this node's status.</summary>
internal sealed class MaintenanceService(EtcdServiceContext etcd) : Maintenance.MaintenanceBase
{
    /// <summary>The etcd version whose API is implemented. Clients use it to decide which features they may use.</summary>
    private const string ApiVersion = "3.5.13";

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
        return answer;
    }

    public override async Task<AlarmResponse> Alarm(AlarmRequest request, ServerCallContext context) =>
        request.Action == AlarmRequest.Types.AlarmAction.Get
            ? new AlarmResponse { Header = await etcd.Members.CompleteHeader(null).ConfigureAwait(false) }
            : await base.Alarm(request, context).ConfigureAwait(false);
}
