using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Backups;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Standby;

/// <summary>Passes the requests for a <see cref="SiteCut"/> to <see cref="LeaderCuts"/>.</summary>
internal sealed class CutHandler(IReplicaIncarnation incarnation, LeaderCuts cuts) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;

    public override void Register(ComponentRoutes routes) => routes.On<CutRequest>(OnRequest);

    private void OnRequest(CutRequest request)
    {
        var (requester, done) = (_host.Sender, new CutReply(request.Id, request.Step, _host.Settings.Name, IsDone: true));
        switch (request.Step)
        {
            case CutStep.Prepare when cuts.IsReady:
                requester.Tell(done, _host.Me);
                break;
            case CutStep.Pause when cuts.Pause(request.Id, _host.SiteSettings.MaxPause) is { } pause:
                requester.Tell(done with { Token = pause }, _host.Me);
                break;
            case CutStep.Cut when cuts.Fix(request.Id, request.Token) is { } last:
                var position = PositionAt(last);
                cuts.Confirm(last, receipts => requester.Tell(
                    receipts is null
                        ? done with { IsDone = false }
                        : done with { Position = position with { LastReceipt = receipts.LastOrDefault()?.Index.Value ?? 0 } },
                    _host.Me));
                break;
            case CutStep.Abort:
                cuts.Abort(request.Id);
                break;
            default:
                requester.Tell(done with { IsDone = false, Leader = incarnation.Leader?.Leader }, _host.Me);
                break;
        }
    }

    private CutPosition PositionAt(EntryId last)
    {
        var core = incarnation.Core;
        return new CutPosition(_host.Settings.Name, _host.Settings.Owner, core.Group, last.Index.Value, last.Term.Value)
        {
            Addresses = [.. core.Configuration!.Members.ToArray().Where(static member => !member.IsWitness).Select(MemberNames.AddressOf)],
            TermHash = core.Lineage.StartAt(last.Index).TermHash,
        };
    }
}
