using Akka.Event;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites.Leases;

namespace Akka.Smr.Sites.Core.Calls;

/// <summary>A call that makes a standby the primary without the other site.</summary>
/// <remarks>
/// <list type="number">
/// <item>The site's nodes stop following, and the other site halts as far as it can be reached.</item>
/// <item>A majority of the nodes stores the cut. Without a confirmation, the call then waits out the other site's lease.</item>
/// <item>Each group founds a successor from a log that is cut there, as in a recovery.</item>
/// <item>The site takes commands, and its regions adopt its nodes.</item>
/// </list>
/// </remarks>
internal sealed class PromotionCall(NodeContext node, PromotionOptions options) : TakeoverCall(node, SiteChange.Promotion, options)
{
    private PromotionPlan _plan = null!;
    private bool _isAlone;
    private string[] _groups = [];
    private LeaseFence? _leaseFence;
    private Guid _claim;

    // The last number of missing events that the call has seen, and the time at which that number last fell.
    private (long Missing, TimeSpan Since)? _copied;

    protected override bool IsReadOnly => Phase == CallPhase.ReadingForks;

    private PromotionReport Result => new()
    {
        Site = _plan.Site,
        IsConsistent = _plan.HasConsistentCut,
        CutAt = _plan.CutAt,
        Groups = _plan.Groups,
        Warnings = _plan.Warnings,
        GroupsLackingEvents = _plan.GroupsLackingEvents,
    };

    protected override CallWork Advance(SitePicture? answers, object? result) => Phase switch
    {
        CallPhase.Inspecting => OnInspected(),
        CallPhase.ReadingLease => OnLeaseRead((LeaseAnswer)result!),
        CallPhase.ClaimingLease => OnClaimed((LeaseAnswer)result!),
        CallPhase.AwaitingLease => Enter(CallPhase.ConfirmingClaim, new CallWork.AskThirdSite(_leaseFence!.Terms!)),
        CallPhase.ConfirmingClaim => OnClaimRead((LeaseAnswer)result!),
        CallPhase.Founding => Complete(),
        CallPhase.ReadingForks => OnForksRead((Dictionary<string, long>)result!),
        _ => base.Advance(answers, result),
    };

    protected override CallWork OnBegun()
    {
        if (_isAlone)
        {
            LogWarnings();
            return new CallWork.Succeed(Result);
        }

        var rules = Checked();
        _groups = [.. rules.Groups.Select(static group => group.Name)];
        return Decide(rules.Decide(Node.Facts.UtcNow));
    }

    protected override CallWork OnDecided(SitePicture picture)
    {
        LogWarnings();
        if (Options.OtherSiteIsStopped)
            return Found();

        // Only this check is binding: a node that stores new terms from now on also tells the primary of the promotion.
        _leaseFence = new LeaseFence(Settings, picture, Node.Facts.ThirdSiteTerms);
        var claim = _leaseFence.Claim();
        return Enter(CallPhase.ClaimingLease, new CallWork.AskThirdSite(_leaseFence.Terms!, claim));
    }

    /// <summary>
    /// Without a cut, the plan only predicts what a group keeps. Its longest log may be gone by the fork, or may already be a successor's.
    /// </summary>
    protected override CallWork Conclude()
    {
        // A call that has only finished a switch-over has forked nothing.
        if (Picture is not { Record.Change: SiteChange.Promotion, Decision: { } decision }
            || (_plan.HasConsistentCut && !decision.KeepsWholeLogs))
            return new CallWork.Succeed(Result);

        // A site that was the primary at the start of this call may no longer report its logs, so its plan can lack groups.
        var promoted = Decision is null ? Picture.Groups.Select(static group => group.Name) : _groups;
        var uncut = promoted.Where(group => decision.KeepsWholeLogs || decision.Cut?.Find(group) is null);
        return Enter(CallPhase.ReadingForks, new CallWork.ReadForks([.. uncut], Picture));
    }

    private CallWork.Succeed OnForksRead(Dictionary<string, long> kept)
    {
        var groups = _plan.Groups.UnionBy(kept.Keys.Select(static name => new PromotedGroup(name, 0, 0)), static one => one.Group)
            .Select(one => one with { Index = kept.GetValueOrDefault(one.Group, one.Index) });
        return new CallWork.Succeed(Result with { Groups = [.. groups.OrderBy(static one => one.Group, StringComparer.Ordinal)] });
    }

    private CallWork OnInspected()
    {
        var alone = SolePrimaryRules.PlanOf(Picture, Settings);
        _isAlone = alone is not null;
        if (alone is not null)
            return ContinueAlone(_plan = alone);
        if (Checked().IsDone)
            return Complete();
        if (AwaitsEvents())
            return Inspect(PollInterval);
        if (Options.OtherSiteIsStopped)
            return StopFollowing();
        _leaseFence = new LeaseFence(Settings, Picture, Node.Facts.ThirdSiteTerms);
        return _leaseFence.Terms is { } terms ? Enter(CallPhase.ReadingLease, new CallWork.AskThirdSite(terms)) : OnLeaseRead(null);
    }

    /// <summary>A promotion ends the copy of events. So it waits while the primary answers and the copy makes progress.</summary>
    private bool AwaitsEvents()
    {
        if (Picture.Role != SiteRole.Standby || Picture.Others.Count == 0 || _plan.GroupsLackingEvents.Count == 0)
            return false;
        if (_copied is null)
            Report($"waiting for the events of {SitePicture.List(_plan.GroupsLackingEvents)}, which are still being copied.");
        var missing = _plan.GroupsLackingEvents.SelectMany(Picture.ReplicasOf).Sum(static replica => replica.MissingEvents);
        var since = _copied is { } seen && missing >= seen.Missing ? seen.Since : Node.Facts.Now;
        _copied = (missing, since);
        return Node.Facts.Now - since < Patience;
    }

    private CallWork ContinueAlone(PromotionPlan plan)
    {
        if (!Options.OtherSiteIsStopped || !(plan.HasConsistentCut || Options.AcceptInconsistentCut))
        {
            throw SiteErrors.Refused(
                $"{plan.Warnings[0]} Stop all nodes of {Settings.OtherName}, and confirm with PromotionOptions.OtherSiteIsStopped"
                + (plan.HasConsistentCut ? "." : " and PromotionOptions.AcceptInconsistentCut."));
        }

        Report($"continuing without {Settings.OtherName}.");
        return Reserve(isOnlyStep: true);
    }

    /// <summary>Throws unless waiting out the other site's lease will stop that site.</summary>
    private CallWork OnLeaseRead(LeaseAnswer? answer) => _leaseFence!.Judge(answer) is (null, var obstacle)
        ? throw SiteErrors.Refused(
            ($"If {Settings.OtherName} is only unreachable, it keeps acknowledging commands that a promotion loses. Stop all its "
            + $"nodes, and confirm that with PromotionOptions.{nameof(PromotionOptions.OtherSiteIsStopped)}. {obstacle}").TrimEnd())
        : StopFollowing();

    private CallWork StopFollowing()
    {
        Report($"stopping to follow {Settings.OtherName}.");
        return Reserve();
    }

    private CallWork OnClaimed(LeaseAnswer answer)
    {
        var state = _leaseFence!.Granted(answer);
        var wait = LeaseFence.WaitOf(_leaseFence.Terms!, state);
        _claim = state.Claim;
        Report($"waiting {(long)Math.Ceiling(wait.TotalSeconds)} s for the lease of {Settings.OtherName} to end.");
        return Enter(CallPhase.AwaitingLease, new CallWork.Wait(wait));
    }

    private CallWork OnClaimRead(LeaseAnswer answer)
    {
        LeaseFence.RequireClaim(answer, _claim);
        return Found();
    }

    private CallWork Found()
    {
        Report($"founding {_groups.Length} groups.");
        return Enter(CallPhase.Founding, new CallWork.Found(_groups, Decision!, Picture, Options.Revision));
    }

    /// <summary>Derives the plan from the current picture. Throws if it has an obstacle, or needs a confirmation that is missing.</summary>
    private PromotionRules Checked()
    {
        var rules = new PromotionRules(Picture, Settings);
        _plan = PlanOf(rules);
        if (_plan.Obstacle is { } obstacle)
            throw SiteErrors.Unavailable($"The site {Settings.Name} cannot be promoted now. {obstacle}");
        return rules.IsConsistent || rules.IsDone || Options.AcceptInconsistentCut ? rules : throw SiteErrors.Refused(
            $"{rules.Inconsistency} Start any nodes that are down, or restore a backup. To keep each group's own whole log instead, "
            + $"promote with PromotionOptions.{nameof(PromotionOptions.AcceptInconsistentCut)}.");
    }

    private void LogWarnings() => Node.Emit(
        new SiteEffect.Log(LogLevel.WarningLevel, $"The site {_plan.Site} is being promoted. {string.Join(' ', _plan.Warnings)}"));
}
