using Akka.Actor;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Replicas.Backups;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Standby;

/// <summary>The leader's part in a <see cref="SiteCut"/>. It pauses as for a region's backup, but pins no data.</summary>
internal sealed class CutHandler(IReplicaIncarnation incarnation, BackupPauses pauses, QueryHandler queries) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;

    // A leader's commit index is complete once it has committed an entry of its own term (§6.4).
    private bool IsReady =>
        incarnation.Role == RoleKind.Leader && incarnation.Core.IdAt(incarnation.Core.CommitIndex)?.Term == incarnation.Core.Term;

    public override void Register(ComponentRoutes routes) => routes.On<CutRequest>(OnRequest);

    private void OnRequest(CutRequest request)
    {
        var (requester, done) = (_host.Sender, new CutReply(request.Id, request.Step, _host.Settings.Name, IsDone: true));
        var mayCut = request.Token == 0 || pauses.IsInForce(request.Id, request.Token);
        if (request.Step is CutStep.Cut or CutStep.Abort)
            pauses.End(request.Id);
        if (request.Step == CutStep.Abort)
            return;
        if (!IsReady || !mayCut)
            requester.Tell(done with { IsDone = false, Leader = incarnation.Leader?.Leader }, _host.Me);
        else if (request.Step == CutStep.Cut)
            Cut(requester, done);
        else if (request.Step == CutStep.Pause)
            requester.Tell(done with { Token = pauses.Start(request.Id, _host.SiteSettings.MaxPause) }, _host.Me);
        else
            requester.Tell(done, _host.Me);
    }

    /// <summary>The confirmed read excludes a newer leader, which could have acknowledged commands after this position.</summary>
    private void Cut(IActorRef requester, CutReply done)
    {
        var (core, term) = (incarnation.Core, incarnation.Core.Term);
        var position = new CutPosition(_host.Settings.Name, _host.Settings.Owner, core.Group, core.CommitIndex.Value, term.Value)
        {
            Addresses = [.. core.Configuration!.Members.ToArray().Where(static member => !member.IsWitness).Select(MemberNames.AddressOf)],
            TermHash = core.Lineage.StartAt(core.CommitIndex).TermHash,
        };
        queries.WhenCurrent(index => requester.Tell(
            index is not null && incarnation.Role == RoleKind.Leader && core.Term == term
                ? done with { Position = position }
                : done with { IsDone = false },
            _host.Me));
    }
}
