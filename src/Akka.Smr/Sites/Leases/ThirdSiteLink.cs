using Akka.Actor;
using Akka.Event;
using Akka.Smr.Clients;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Sites.Leases;

/// <summary>Reads the third site's group under one version of the terms, and keeps the primary's record in it.</summary>
/// <param name="context">The lease keeper's context.</param>
/// <param name="site">The node's site.</param>
/// <param name="terms">The terms that name the third site.</param>
/// <param name="proxy">The proxy of its group.</param>
internal sealed class ThirdSiteLink(IActorContext context, SiteContext site, SiteTerms terms, IActorRef proxy)
{
    private const string NoRecord =
        "The third site has no record of an earlier primary, so it may have lost a promotion. It grants the lease once a majority of the "
        + "standby has answered.";

    private readonly ILoggingAdapter _log = context.GetLogger();
    private readonly SiteLease _lease = site.Lease!;
    private readonly RollbackGuard _guard = new(site.Lease!, terms, context.GetLogger());
    private (Guid Claim, TimeSpan SeenAt) _unsettled;
    private TimeSpan _answeredAt;
    private bool _isWriting;

    /// <summary>The text for the site's status; null if the third site is in order.</summary>
    public string? Problem { get; private set; }

    public void Read() => proxy.Submit(
        new SmrQuery(new GetLeaseState(), ReadConsistency.Linearizable), MessageKind.Query,
        new Caller(context.Self, this, _lease.Now, isWrite: false));

    /// <summary>Returns the length of the lease that an answer grants; null if it grants none.</summary>
    public TimeSpan? OnAnswered(Answered answered)
    {
        _isWriting &= !answered.IsWrite;
        if (answered.Result.Value is not LeaseState state)
        {
            if (answered.SentAt.Monotonic >= _answeredAt)
                SetProblem(LeaseFence.Unreachable(terms, answered.Result));
            return null;
        }

        _answeredAt = _lease.Now.Monotonic;

        // A rollback can unsettle the same claim again, and its wait then starts anew.
        if (state.IsSettled)
            _unsettled = default;
        var (view, held) = (site.View, state.Record);
        _guard.OnAnswered(answered.SentAt.Monotonic, answered.Result.Index, state, view.Role);
        SetProblem(LeaseFence.Conflict(site.Settings, terms.Group, view.Record, state) ?? _guard.Obstacle(view, state)
            ?? (MayHideOtherPrimary(state) ? NoRecord : null));
        if (Problem is not null)
            return null;
        if (held?.Term > view.Record.Term)
        {
            // This halts an old primary that cannot reach the new one.
            context.ActorSelection($"/system/{GroupPaths.Site}").Tell(new SiteRequest(0, SiteStep.Update, held), context.Self);
            return null;
        }

        if (state.RetiredVersion < _guard.RetiredVersion)
            Write(new RetireLeaseTerms(_guard.RetiredVersion));
        else if (view.Role == SiteRole.Primary)
            Maintain(state, view.Record.ForThirdSite());
        return held?.Primary == site.Settings.Name && state.IsSettled && _guard.AllowsGrant ? state.Duration - terms.MaxDrift : null;
    }

    /// <summary>
    /// A claim in an empty register is settled only after the standby has granted a lease since. A promotion that the standby stores
    /// after that grant makes its claim in this register. Without agreed terms, no promotion has relied on the lease.
    /// </summary>
    private bool MayHideOtherPrimary(LeaseState state) =>
        RollbackGuard.IsWiped(state) && terms.Version > 0 && site.View.Role == SiteRole.Primary && IsDue(state)
        && !_lease.IsHeld && !(_lease.End?.Monotonic > _unsettled.SeenAt + terms.Length);

    private bool IsDue(LeaseState state) =>
        state.Record is not null && _unsettled.Claim == state.Claim && _answeredAt - _unsettled.SeenAt >= LeaseFence.WaitOf(terms, state);

    private void Maintain(LeaseState state, SiteRecord record)
    {
        if (state.Record is not { } held || held.Merge(record) != held || state.Duration < terms.Duration)
            Write(new ClaimLease(record, terms.Duration));
        else if (!state.IsSettled)
            SettleIfDue(state);
        else if (state.RetiredVersion >= terms.Version)
            _lease.RetiredVersion = terms.Version;
        else if (_lease.Stored?.Agreement.Next is not null)
            Write(new RetireLeaseTerms(terms.Version));
    }

    private void SettleIfDue(LeaseState state)
    {
        if (_unsettled.Claim != state.Claim)
            _unsettled = (state.Claim, _answeredAt);
        if (IsDue(state))
            Write(new SettleLease(state.Claim));
    }

    private void Write(ISmrMessage command)
    {
        if (!_isWriting)
            proxy.Submit(ProxyApi.Idempotent(command), MessageKind.Command, new Caller(context.Self, this, _lease.Now, isWrite: true));
        _isWriting = true;
    }

    private void SetProblem(string? problem)
    {
        if (problem is not null && Problem is null)
            _log.Warning("{0}", LeaseFence.Consequence(problem));
        else if (problem is null && Problem is not null)
            _log.Info("The third site answers again.");
        Problem = problem is null ? null : LeaseFence.Consequence(problem);
    }

    /// <summary>To the lease keeper: the result of one of a link's requests.</summary>
    internal sealed record Answered(ThirdSiteLink Link, Instant SentAt, bool IsWrite, SmrResult<object?> Result) : ILocalMessage;

    private sealed class Caller(IActorRef keeper, ThirdSiteLink link, Instant sentAt, bool isWrite) : RequestCompletion
    {
        public override void Answer(in SmrResult<object?> result) =>
            keeper.Tell(new Answered(link, sentAt, isWrite, result), ActorRefs.NoSender);
    }
}
