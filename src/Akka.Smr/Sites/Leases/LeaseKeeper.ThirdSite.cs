using Akka.Actor;
using Akka.Event;
using Akka.Smr.Clients;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Runtime;

namespace Akka.Smr.Sites.Leases;

/// <content>Reads the third site's group, and keeps the primary's record in it.</content>
internal sealed partial class LeaseKeeper
{
    private (Guid Claim, TimeSpan SeenAt) _unsettled;
    private string? _thirdSiteProblem;
    private TimeSpan _answeredAt;
    private bool _isWriting;

    private void Ask(ISmrMessage request)
    {
        var isWrite = request is not GetLeaseState;
        if (isWrite && _isWriting)
            return;
        _isWriting |= isWrite;
        _lease.Proxy.Submit(
            isWrite ? ProxyApi.Idempotent(request) : new SmrQuery(request, ReadConsistency.Linearizable),
            isWrite ? MessageKind.Command : MessageKind.Query,
            new Caller(Self, _lease.Now, isWrite));
    }

    private void OnThirdSite(Answered answered)
    {
        _isWriting &= !answered.IsWrite;
        if (answered.Result.Value is not LeaseState state)
        {
            if (answered.SentAt.Monotonic >= _answeredAt)
                SetProblem(LeaseFence.Unreachable(Settings, answered.Result));
            return;
        }

        _answeredAt = _lease.Now.Monotonic;
        var (view, held) = (_site.View, state.Record);
        var conflict = LeaseFence.Conflict(_site.Settings, view.Record, state);
        SetProblem(conflict);
        if (conflict is not null)
            return;
        if (held?.Term > view.Record.Term)
        {
            // This halts an old primary that cannot reach the new one.
            Context.ActorSelection($"/system/{GroupPaths.Site}").Tell(new SiteRequest(0, SiteStep.Update, held), Self);
            return;
        }

        var isHolder = held?.Primary == _site.Settings.Name;
        if (isHolder && state.IsSettled)
            Extend(answered.SentAt, state.Duration - Settings.MaxDrift, isGranted: true);
        if (view.Role != SiteRole.Primary)
            return;
        if (held is null || held.Merge(view.Record) != held || state.Duration < Settings.Duration)
            Ask(new ClaimLease(view.Record, Settings.Duration));
        else if (isHolder && !state.IsSettled)
            SettleIfDue(state);
    }

    private void SettleIfDue(LeaseState state)
    {
        var now = _lease.Now.Monotonic;
        if (_unsettled.Claim != state.Claim)
            _unsettled = (state.Claim, now);
        if (now - _unsettled.SeenAt >= LeaseFence.WaitOf(Settings, state))
            Ask(new SettleLease(state.Claim));
    }

    private void SetProblem(string? problem)
    {
        if (problem is not null && _thirdSiteProblem is null)
            _log.Warning("{0}", LeaseFence.Consequence(problem));
        else if (problem is null && _thirdSiteProblem is not null)
            _log.Info("The third site answers again.");
        _thirdSiteProblem = problem is null ? null : LeaseFence.Consequence(problem);
        Report();
    }

    private sealed record Answered(Instant SentAt, bool IsWrite, SmrResult<object?> Result) : ILocalMessage;

    private sealed class Caller(IActorRef keeper, Instant sentAt, bool isWrite) : RequestCompletion
    {
        public override void Answer(in SmrResult<object?> result) => keeper.Tell(new Answered(sentAt, isWrite, result), ActorRefs.NoSender);
    }
}
