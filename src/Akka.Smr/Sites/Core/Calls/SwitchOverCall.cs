using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core.Calls;

/// <summary>A call that exchanges the roles of two running sites.</summary>
/// <remarks>
/// Each group moves by one joint membership change, so Raft keeps every acknowledged command whatever fails. Neither site takes commands
/// meanwhile, and the standby first stores a final cut. So if the primary is lost in the middle, a promotion is still consistent.
/// </remarks>
internal sealed class SwitchOverCall(NodeContext node) : TakeoverCall(node, SiteChange.SwitchOver, new PromotionOptions())
{
    private const string Unchanged = "Nothing has changed.";

    private PrimaryQuery? _query;
    private (SiteCut Cut, TimeSpan Until)? _awaited;
    private TimeSpan? _preparedAt;
    private TimeSpan? _movesUntil;
    private bool _mayBeReversal;

    private bool IsTrial => Phase is CallPhase.TakingTrialCut or CallPhase.AwaitingTrialCut;

    private string Consequence => IsTrial ? Unchanged : SiteErrors.Interrupted(Settings);

    protected override CallWork Advance(SitePicture? answers, object? result) => Phase switch
    {
        CallPhase.Inspecting => OnInspected(),
        CallPhase.TakingTrialCut or CallPhase.TakingFinalCut =>
            _query!.OnAnswered(result) is { } report ? OnTaken(report.Taken!) : AskForCut(),
        CallPhase.AwaitingTrialCut or CallPhase.AwaitingFinalCut => AwaitCut(answers!),
        CallPhase.Preparing => _query!.OnAnswered(result) is null ? AskToPrepare() : StopCommands(),
        CallPhase.Moving => OnMoved((IReadOnlyList<string>)result!),
        _ => base.Advance(answers, result),
    };

    protected override void CheckReservation(SitePicture current)
    {
        if (current.OtherMinority is { } minority)
            throw SiteErrors.Unavailable($"{minority} Then call again.");
        if (Node.Facts.Now - _preparedAt > PreparationKeeper.UsableTimeouts * Settings.Timeout)
        {
            throw SiteErrors.Unavailable(
                $"This node was delayed, and {Settings.OtherName} no longer expects the switch-over. {Unchanged} Call again.");
        }
    }

    /// <summary>
    /// A switch-over that is repeated or reversed finds some groups at each site, and needs no cut. The record of a reversal can spread
    /// without its decision. The site then has all data and no cut, because it was the primary.
    /// </summary>
    protected override CallWork OnBegun() =>
        Picture.Decision is { } decision ? Decide(decision)
        : _mayBeReversal && Picture.Cut is null && MissingData() is null ? Decide(new SiteDecision(0, null, KeepsWholeLogs: true))
        : TakeCut(CallPhase.TakingFinalCut);

    protected override CallWork OnDecided(SitePicture picture)
    {
        string[] groups =
        [
            .. Decision!.Cut?.Groups.Select(static position => position.Name)
                ?? picture.Replicas.Where(static group => group.Any(static one => !one.Replica.IsCopying))
                    .Select(static group => group.Key).Union(GroupsOfOtherSite(picture)),
        ];
        Report($"moving {groups.Length} groups.");
        return Move(groups);
    }

    private CallWork OnInspected()
    {
        (_preparedAt, _mayBeReversal) = (null, Picture.Role == SiteRole.TakingOver);
        if (Picture is { Role: SiteRole.Primary, Record: { IsFinished: false, Change: SiteChange.SwitchOver } })
            return Complete();
        if (Obstacle() is { } obstacle)
            throw SiteErrors.Refused($"The site {Settings.Name} cannot take over now. {obstacle}");
        if ((Picture is { Role: SiteRole.HandingOver } or { Decision.Cut: null }) && MissingData() is { } missing)
            throw SiteErrors.Unavailable($"The site {Settings.Name} cannot take over now. {missing}");
        if (Picture.Role != SiteRole.Standby)
            return StopCommands();
        Report($"checking that the standby keeps up with {Settings.OtherName}.");
        return TakeCut(CallPhase.TakingTrialCut);
    }

    private string? Obstacle() => Picture.Role switch
    {
        SiteRole.Primary => $"It is already the primary. Call the switch-over on a node of {Settings.OtherName}.",
        SiteRole.Halted => "It has halted after a promotion. Make it the standby first, with SiteClient.Rejoin.",
        SiteRole.Promoting => "Its promotion has not finished. Call SiteClient.Promote again.",
        _ => Picture.OwnMinority
            ?? (Picture.OtherMinority is { } minority ? $"{minority} If that site is lost, call SiteClient.Promote instead." : null)
            ?? Picture.DescribeOutdated(Picture.Own.Concat(Picture.Others))
            ?? MissingRegion(Picture.Groups)
            ?? MissingAtPrimary(),
    };

    /// <summary>
    /// Returns the groups whose members may be at the other site: those that it runs, and those that its own switch-over was to move.
    /// Without a cut, nothing else names them, and a group that stays at the standby takes no commands.
    /// </summary>
    private static IEnumerable<string> GroupsOfOtherSite(SitePicture picture) =>
        picture.Others.SelectMany(static report => report.Replicas).Where(static replica => replica.Group != default || replica.IsLoading)
            .Select(static replica => replica.Name)
            .Union(picture.Others.SelectMany(static report => report.State.Decision?.Cut?.Groups ?? []).Select(static one => one.Name));

    /// <summary>Returns the reason why this site cannot take all groups without a cut; null if it can.</summary>
    private string? MissingData()
    {
        var missing = GroupsOfOtherSite(Picture).Where(group => Picture.ReplicasOf(group).All(static own => own.IsCopying)).ToList();
        return missing.Count == 0 ? null
            : $"It runs no replica with the data of {SitePicture.List(missing)}. Start those groups or regions on the nodes that have "
                + $"their data, and call again. If the data is lost, stop this site, and call SiteClient.Promote at {Settings.OtherName}.";
    }

    /// <summary>A group that the new standby does not run would stop its cuts.</summary>
    private string? MissingAtPrimary()
    {
        var missing = OwnersOn(Picture.Own).Except(OwnersOn(Picture.Others)).ToList();
        return Picture.Role != SiteRole.Standby || missing.Count == 0 ? null
            : $"{Settings.OtherName} does not run {SitePicture.List(missing)}, or has it in akka.smr.site.local-groups, so it could not "
                + "follow this site afterwards. Run the same groups and regions at both sites, with the same local-groups.";

        static IEnumerable<string> OwnersOn(IEnumerable<SiteReport> nodes) =>
            nodes.SelectMany(static one => one.Replicas).Select(InventoryRules.EntryOf);
    }

    private CallWork TakeCut(CallPhase phase)
    {
        var request = CutRules.Request(Picture.Record, Picture.Cut, Picture.Own.SelectMany(static report => report.Replicas));
        (Phase, _query) = (phase, new PrimaryQuery(request, Picture, Settings.OtherName));
        return AskForCut();
    }

    private CallWork AskForCut() =>
        Enter(Phase, _query!.Next() ?? throw SiteErrors.Unavailable($"{_query.Problem} {Consequence}"));

    private CallWork OnTaken(SiteCut cut)
    {
        Phase = IsTrial ? CallPhase.AwaitingTrialCut : CallPhase.AwaitingFinalCut;
        (_query, _awaited) = (null, (cut, Node.Facts.Now + Patience));
        return AwaitCut(Picture);
    }

    private CallWork AwaitCut(SitePicture own)
    {
        var (cut, until) = _awaited!.Value;
        if (cut.Groups.Select(position => ReasonToWait(position, own, IsTrial)).OfType<string>().FirstOrDefault() is { } unready)
        {
            return Node.Facts.Now < until
                ? Update(Phase, UpdateOf(Picture.Record), own.Own.Select(static report => report.Address), PollInterval)
                : throw SiteErrors.Unavailable($"The site {Settings.Name} cannot take over now. {unready} {Consequence}");
        }

        (Picture, _awaited) = (new SitePicture(Settings, own.Record, [.. own.Own, .. Picture.Others], default), null);
        if (!IsTrial)
            return Decide(new SiteDecision(0, cut, KeepsWholeLogs: true));
        _query = new PrimaryQuery(new SiteRequest(1, SiteStep.Prepare, Picture.Record), Picture, Settings.OtherName);
        return AskToPrepare();
    }

    private CallWork AskToPrepare()
    {
        _preparedAt = Node.Facts.Now;
        return Enter(CallPhase.Preparing, _query!.Next() ?? throw SiteErrors.Unavailable(_query.Problem));
    }

    private CallWork StopCommands()
    {
        _query = null;
        Report($"stopping the commands at {Settings.OtherName}.");
        return Reserve();
    }

    /// <summary>Moves groups to this site, and then completes the change.</summary>
    private CallWork Move(IReadOnlyList<string> groups) =>
        groups.Count == 0 ? Complete() : Enter(CallPhase.Moving, new CallWork.Move(groups, Decision!.Cut, Picture));

    private CallWork OnMoved(IReadOnlyList<string> remaining)
    {
        _movesUntil ??= Node.Facts.Now + Patience;
        return remaining.Count == 0 || Node.Facts.Now < _movesUntil ? Move(remaining) : throw SiteErrors.Unavailable(
            $"The group {remaining[0]} has not moved. It needs a majority of its replicas at each site. "
            + SiteErrors.Interrupted(Settings));
    }

    /// <summary>
    /// Before anything changes, all replicas must be there. Later a majority will do, because waiting prolongs the outage.
    /// </summary>
    private static string? ReasonToWait(CutPosition position, SitePicture picture, bool mustBeComplete)
    {
        var replicas = picture.ReplicasOf(position.Name).Where(static replica => !replica.IsWitness).ToList();
        var expected = replicas.Select(static replica => replica.Expected).Append(replicas.Count).Append(1).Max();
        var ready = replicas.Count(replica => replica is { IsCopying: false, MayLackEvents: false } && replica.Group == position.Group
            && replica.Stored >= position.Index && (replica.Problem is null || !mustBeComplete));
        var needed = mustBeComplete ? expected : (expected / 2) + 1;
        var nodes = SitePicture.List(picture.Replicas[position.Name].Select(static one => one.Node.Node).DefaultIfEmpty("no node"));
        return ready >= needed ? null
            : $"{ready} of its replicas of {position.Name} have caught up, and {needed} must. The group runs on {nodes}. "
                + (replicas.Select(static replica => replica.Problem).FirstOrDefault(static problem => problem is not null)
                    ?? "Start the group on all its nodes, and wait until the lag is small.");
    }
}
