using Akka.Event;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites.Leases;

namespace Akka.Smr.Sites;

/// <summary>Drives one call that makes a standby the primary without the other site.</summary>
/// <remarks>
/// <list type="number">
/// <item>The site's nodes stop following, and the other site halts as far as it can be reached.</item>
/// <item>A majority of the nodes stores the cut. Without a confirmation, the call then waits out the other site's lease.</item>
/// <item>Each group founds a successor from a log that is cut there, as in a recovery.</item>
/// <item>The site takes commands, and its regions adopt its nodes.</item>
/// </list>
/// </remarks>
internal sealed class Promotion(SiteCalls calls)
{
    private readonly Takeover _takeover = new(calls);
    private readonly LeaseFence _lease = new(calls, calls.Site.Lease!);

    private SiteSettings Settings => calls.Settings;

    public async Task<PromotionPlan> Inspect()
    {
        var picture = await calls.Inspect().ConfigureAwait(false);
        if (SolePrimaryRules.PlanOf(picture, Settings) is { } alone)
            return alone;
        var plan = PlanOf(new PromotionRules(picture, Settings));
        if (picture.Role == SiteRole.Primary)
            return plan;
        var (wait, obstacle) = await _lease.Inspect(picture).ConfigureAwait(false);
        return plan with { LeaseWait = wait, Warnings = obstacle is null ? plan.Warnings : [.. plan.Warnings, obstacle] };
    }

    public async Task<PromotionReport> Run(PromotionOptions options)
    {
        var picture = await calls.Inspect().ConfigureAwait(false);
        if (SolePrimaryRules.PlanOf(picture, Settings) is { } alone)
            return await ContinueAlone(picture, alone, options).ConfigureAwait(false);
        var rules = Checked(picture, options);
        var plan = PlanOf(rules);
        if (!rules.IsDone)
        {
            await RequireFence(picture, options).ConfigureAwait(false);
            calls.Report($"stopping to follow {Settings.OtherName}.");
            picture = await _takeover.Begin(picture, SiteChange.Promotion).ConfigureAwait(false);
            rules = Checked(picture, options);
            var (decision, groups) = (rules.Decision, rules.Groups.ToList());
            plan = PlanOf(rules);
            picture = await _takeover.Decide(picture, decision).ConfigureAwait(false);
            LogWarnings(plan);
            if (!options.OtherSiteIsStopped)
                await _lease.WaitOut(picture).ConfigureAwait(false);
            _takeover.ThrowIfSuperseded(picture);
            calls.Report($"founding {groups.Count} groups.");
            await Task.WhenAll(groups.Select(group => Found(group.Name, decision, picture))).ConfigureAwait(false);
        }

        await _takeover.Finish(picture, options).ConfigureAwait(false);
        return ReportOf(plan);
    }

    private async Task<PromotionReport> ContinueAlone(SitePicture picture, PromotionPlan plan, PromotionOptions options)
    {
        if (!options.OtherSiteIsStopped || !(plan.HasConsistentCut || options.AcceptInconsistentCut))
        {
            throw SiteCalls.Refused(
                $"{plan.Warnings[0]} Stop all nodes of {Settings.OtherName}, and confirm with PromotionOptions.OtherSiteIsStopped"
                + (plan.HasConsistentCut ? "." : " and PromotionOptions.AcceptInconsistentCut."));
        }

        calls.Report($"continuing without {Settings.OtherName}.");
        await _takeover.Begin(picture, SiteChange.Promotion, isOnlyStep: true).ConfigureAwait(false);
        LogWarnings(plan);
        return ReportOf(plan);
    }

    private static PromotionReport ReportOf(PromotionPlan plan) => new()
    {
        Site = plan.Site,
        IsConsistent = plan.HasConsistentCut,
        CutAt = plan.CutAt,
        Groups = plan.Groups,
        Warnings = plan.Warnings,
    };

    private void LogWarnings(PromotionPlan plan) =>
        calls.System.Log.Warning("The site {0} is being promoted. {1}", plan.Site, string.Join(' ', plan.Warnings));

    private PromotionPlan PlanOf(PromotionRules rules) => rules.ToPlan(rules.Obstacle ?? _takeover.MissingRegion(rules.Groups));

    private PromotionRules Checked(SitePicture picture, PromotionOptions options)
    {
        var rules = new PromotionRules(picture, Settings);
        if (PlanOf(rules).Obstacle is { } obstacle)
            throw SiteCalls.Unavailable($"The site {Settings.Name} cannot be promoted now. {obstacle}");
        return rules.IsConsistent || rules.IsDone || options.AcceptInconsistentCut ? rules : throw SiteCalls.Refused(
            $"{rules.Inconsistency} Start any nodes that are down, or restore a backup. To keep each group's own whole log instead, "
            + $"promote with PromotionOptions.{nameof(PromotionOptions.AcceptInconsistentCut)}.");
    }

    /// <summary>Throws unless the other site is stopped, or waiting out its lease will stop it.</summary>
    private async Task RequireFence(SitePicture picture, PromotionOptions options)
    {
        if (options.OtherSiteIsStopped)
            return;
        var (wait, obstacle) = await _lease.Inspect(picture).ConfigureAwait(false);
        if (wait is null)
        {
            throw SiteCalls.Refused(
                ($"If {Settings.OtherName} is only unreachable, it keeps acknowledging commands that a promotion loses. Stop all its "
                + $"nodes, and confirm that with PromotionOptions.{nameof(PromotionOptions.OtherSiteIsStopped)}. {obstacle}").TrimEnd());
        }
    }

    private async Task Found(string group, SiteDecision decision, SitePicture picture)
    {
        var recovery = calls.RecoveryOf(group, decision.KeepsWholeLogs ? null : decision.Cut?.Find(group), picture.Record.HaltedEpoch ?? 0);
        var survivors = await recovery.Inspect([.. picture.AddressesOf(group)], discovers: false).ConfigureAwait(false);

        // An earlier call has founded the successor, or an interrupted switch-over has moved the group here.
        if (!survivors.NeedsRecovery)
        {
            // A move that has only begun would complete when the other site returns, and take the group to the standby.
            if (survivors.Source!.Configuration?.Intent is not null)
                await new SwitchOver(calls).Move(group, null, picture).ConfigureAwait(false);
            return;
        }

        var plan = survivors.ToPlan();
        var members = survivors.Participants.OrderByDescending(report => report == survivors.Source)
            .ThenBy(static report => report.Self.IsWitness).Select(Clients.Recovery.SurvivorSet.NameOf);
        var count = Math.Min(
            Raft.Membership.Configuration.MaxVoters, 2 * survivors.Participants.Count(static report => !report.Self.IsWitness));
        await recovery.Recover(plan, new RecoveryOptions { MissingMembersAreStopped = true, Members = [.. members.Take(count)] })
            .ConfigureAwait(false);
    }
}
