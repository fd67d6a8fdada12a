using Akka.Smr.Clients.Recovery;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites;

/// <summary>Derives what a promotion keeps from the reports of the site's nodes. It is a pure function of the reports.</summary>
internal sealed class PromotionRules
{
    private readonly SitePicture _picture;
    private readonly SiteSettings _settings;

    // The decision of an earlier call, or else the site's cut.
    private readonly SiteDecision _wanted;

    // The groups of that cut that no replica can provide.
    private readonly List<CutPosition> _lacking;

    public PromotionRules(SitePicture picture, SiteSettings settings)
    {
        (_picture, _settings) = (picture, settings);
        _wanted = picture.Decision ?? new SiteDecision(0, picture.Cut, KeepsWholeLogs: picture.Cut is null);
        _lacking =
            IsDone ? [] : [.. (_wanted.Cut?.Groups ?? []).Where(position => !FullReplicas(position.Name).Any(one => Has(one, position)))];
    }

    /// <summary>A group that is newer than the cut may have commands whose causes the cut lacks.</summary>
    public bool IsConsistent => HasCut && Newer.Count == 0;

    /// <summary>True if the groups are promoted already.</summary>
    public bool IsDone => _picture.Role == SiteRole.Primary;

    /// <summary>
    /// The groups to promote. A shard that is newer than the cut had no slices at that moment. Any other such group keeps its whole log.
    /// </summary>
    public IEnumerable<(string Name, string Owner)> Groups =>
        from replicas in _picture.Replicas
        let owner = replicas.First().Replica.Owner
        where Decision.Cut?.Find(replicas.Key) is not null
            || (FullReplicas(replicas.Key).Any(HasData)
                && (replicas.Key == owner || Decision.Cut?.Groups.Any(shard => shard.Owner == owner && shard.Name != owner) != true))
        select (replicas.Key, owner);

    /// <summary>Explains why there is no consistent cut.</summary>
    public string Inconsistency => _picture is { Role: SiteRole.Halted } or { Role: SiteRole.Promoting, Record.HaltedEpoch: not null }
        ? $"The site {_settings.Name} has no consistent cut, because it has halted and followed nothing since {_settings.OtherName} was "
            + $"promoted. All commands that {_settings.OtherName} has acknowledged since then would be lost."
        : _picture.WasPrimary && _wanted.Cut is null
        ? $"The site {_settings.Name} has no consistent cut, because it was handing over to {_settings.OtherName}. If that site was "
            + "promoted since, all commands that it has acknowledged would be lost."
        : _wanted.Cut is null
        ? $"The site {_settings.Name} has no consistent cut, because it has not completed a copy of every group or is not a standby. "
            + "SiteClient.Status names the groups."
        : HasCut ? $"These groups are newer than the cut of {_wanted.Cut.At:u}: {SitePicture.List(Newer)}."
        : $"No running replica has {SitePicture.List(_lacking.Select(static position => position.Name))} as of the cut of "
            + $"{_wanted.Cut.At:u}. Either its nodes are down, or it has replaced that state with a later snapshot.";

    public string? Obstacle
    {
        get
        {
            if (_picture.IsWaiting)
                return _picture.OwnMinority;
            if (IsDone)
            {
                return _picture.Record is { Change: SiteChange.Promotion } or { IsFinished: false }
                    ? null
                    : $"The site {_settings.Name} is already the primary.";
            }

            if (_picture.OwnMinority is { } minority)
                return minority;
            if (_picture.DescribeOutdated(_picture.Own.Where(static node => node.Replicas.Count > 0)) is { } outdated)
                return outdated;
            if (_picture is { Record.IsContested: true, OtherMinority: null })
                return SiteRecord.ContestedText;
            if (_picture is { Role: SiteRole.Halted, Record.IsFinished: true, OtherMinority: null })
            {
                return $"{_settings.OtherName} has replaced this site and is running, so this promotion would lose all its commands since "
                    + $"then. To fail back, call SiteClient.Rejoin and then SwitchOver. If {_settings.OtherName} has lost its data, stop "
                    + "it first.";
            }

            if (Groups.Select(static group => group.Name).FirstOrDefault(HasFailed) is { } failed)
            {
                return $"No replica of {failed} can apply its log. {FullReplicas(failed).First(HasData).Problem} Deploy the primary's "
                    + "code to this site first.";
            }

            if (Groups.Select(group => ConflictIn(group.Name)).OfType<string>().FirstOrDefault() is { } conflict)
                return conflict;

            if (AwaitedGroups is [_, ..] loading)
                return $"Replicas of {SitePicture.List(loading)} are still reading their storage. Inspect again in a moment.";
            return Groups.Any() ? null
                : $"The site {_settings.Name} has no data. Start its groups and regions if they are not running. If they have copied "
                    + $"nothing yet, bring the primary back or restore a backup. {SiteInventory.DescribeRestore(_settings)}";
        }
    }

    private SiteDecision Decision => HasCut ? _wanted : _wanted with { Cut = null, KeepsWholeLogs = true };

    private bool HasCut => _wanted.Cut is not null && _lacking.Count == 0;

    /// <summary>
    /// The groups that delay the promotion, because replicas are reading their storage. Those may complete the cut, or have a group that is
    /// newer than it.
    /// </summary>
    private List<string> AwaitedGroups =>
    [
        .. from replicas in _picture.Replicas
           where replicas.Any(static one => one.Replica is { IsLoading: true, Problem: null })
           where !IsConsistent || (replicas.Key == replicas.First().Replica.Owner && !FullReplicas(replicas.Key).Any(HasData))
           select replicas.Key,
    ];

    /// <summary>Without a cut, only the inventories name the groups and regions that have not started. Removed ones count too.</summary>
    private string[] Unstarted => InventoryRules.Sorted(_picture.Own.SelectMany(static node => node.State.Inventory?.Held ?? [])
        .Except(_picture.Own.SelectMany(static node => node.Replicas).Select(InventoryRules.EntryOf)));

    private List<string> Newer => [.. Groups.Select(static group => group.Name).Where(group => _wanted.Cut?.Find(group) is null)];

    private string[] LackingEvents =>
    [
        .. Groups.Select(static group => group.Name)
            .Where(group => FullReplicas(group).Any(replica => replica.MayLackEventsDespite(FullReplicas(group)))),
    ];

    /// <summary>Returns the decision to store. Only a site that keeps its whole logs can have members of a group.</summary>
    public SiteDecision Decide(DateTimeOffset now)
    {
        // A group may start between this call and its repetition. Its epoch is unknown here, but is earlier than the current time.
        long?[] epochs = [_picture.Record.HaltedEpoch, _picture.HighestEpoch, GroupEpochs.Before(now)];
        return Decision is { KeepsWholeLogs: true, ReplacedEpoch: null } ? Decision with { ReplacedEpoch = epochs.Max() } : Decision;
    }

    public PromotionPlan ToPlan(string? obstacle) => new()
    {
        Site = _settings.Name,
        Obstacle = obstacle,
        HasConsistentCut = IsConsistent,
        CutAt = Decision.Cut?.At,
        IsOtherSiteReachable = _picture.Others.Count > 0,
        Groups = [.. Groups.Select(static group => group.Name).Order(StringComparer.Ordinal).Select(Describe)],
        Warnings = IsDone ? [] : [.. Warnings()],
        GroupsLackingEvents = IsDone ? [] : LackingEvents,
    };

    private static bool HasData(ReplicaProgress replica) => replica.Group != default && (replica.Stored > 0 || !replica.IsCopying);

    private bool HasFailed(string group) =>
        FullReplicas(group).Where(HasData).ToList() is [_, ..] replicas && replicas.TrueForAll(static replica => replica.HasFailed);

    // A replica that has missed the primary's last entries cannot tell that the primary has lost them, and may have followed it since.
    private string? ConflictIn(string group) => SurvivorHistories.FindConflict(
        group,
        _picture.Replicas[group].Where(static one => one.Replica is { IsWitness: false, Term: > 0 }).ToList(),
        static one => (one.Node.Node, one.Replica.Stored),
        static (shorter, longer) => shorter.Replica.Group == longer.Replica.Group
            && !longer.Replica.Fits(shorter.Replica.Stored, shorter.Replica.Term, shorter.Replica.TermHash));

    // The last case is a successor that an earlier call has founded.
    private bool Has(ReplicaProgress replica, CutPosition position) => replica.Has(position)
        || (_wanted.KeepsWholeLogs && replica.Group == position.Group && replica.Stored >= position.Index)
        || (_picture.Decision is not null && replica.Group.Succeeds(position.Group) && HasData(replica));

    private bool IsForked(ReplicaProgress replica) => replica.Group.Epoch > _wanted.ReplacedEpoch
        || (_picture.Decision?.Cut?.Find(replica.Name) is { } position && replica.Group.Succeeds(position.Group));

    private IEnumerable<ReplicaProgress> FullReplicas(string group) => _picture.ReplicasOf(group).Where(static one => !one.IsWitness);

    /// <summary>Returns true if a replica is reading a group's storage, or if none has started although a node has the data.</summary>
    private bool IsUnread(string group) => _picture.Replicas.Contains(group)
        ? _picture.ReplicasOf(group).Any(static replica => replica.IsLoading)
        : _wanted.Cut?.Find(group) is { } position
            && _picture.Own.Any(node => node.State.Inventory?.Held.Contains(SiteInventory.EntryOf(group, position.Owner)) == true);

    private PromotedGroup Describe(string group)
    {
        var position = Decision.Cut?.Find(group);
        var replicas = FullReplicas(group).Where(replica => position is null || replica.Group == position.Group).ToList();
        var stored = replicas.Select(static replica => replica.Stored).DefaultIfEmpty().Max();
        var index = position is null ? stored : Decision.KeepsWholeLogs ? Math.Max(position.Index, stored) : position.Index;
        var known = replicas.Select(static replica => replica.PrimaryIndex).Append(stored).Append(index).Max();
        return new PromotedGroup(group, index, known - index);
    }

    private IEnumerable<string> Warnings()
    {
        yield return HasCut
            ? $"Commands that {_settings.OtherName} acknowledged after {_wanted.Cut!.At:yyyy-MM-dd HH:mm:ss.fff}Z, by its clock, may "
                + "be lost."
            : $"{Inconsistency} Each group would keep its own whole log, so one may have a command whose cause in another is lost.";
        if (_picture.Others.Count > 0 && _picture.Record.Primary != _settings.Name && _picture.Role != SiteRole.Halted)
            yield return $"Nodes of {_settings.OtherName} are running, and would halt. If that site works, a switch-over loses nothing.";
        if (_picture is { Role: SiteRole.Promoting, Others.Count: 0 } && _picture.Own.Any(node => node.Replicas.Any(IsForked)))
        {
            yield return $"This call continues an interrupted promotion. If {_settings.OtherName} was promoted since, its fencing tokens "
                + "exceed this site's. In that case, take a backup after this call, and restore it before you start the clients.";
        }

        if (_picture.WasPrimary && Groups.Any(static group => group.Name != group.Owner))
        {
            yield return "After a restart, these nodes do not know a shard that began just before they stopped, or that ran only under "
                + "version 1.1.0. A shard that this plan does not list is not forked: it runs its timers and effects at once, and "
                + $"{_settings.OtherName} must be wiped before it can follow it.";
        }

        var promoted = Groups.Select(static group => group.Name).ToList();
        if (HasCut && !IsConsistent)
            yield return $"{Inconsistency} They would keep their whole logs, and may have commands whose causes in other groups are lost.";
        var empty = _picture.Replicas.Where(static group => group.Key == group.First().Replica.Owner).Select(static group => group.Key)
            .Union(_lacking.Select(static position => position.Name)).Except(promoted).Except(AwaitedGroups).ToList();
        if (empty.FindAll(IsUnread) is [_, ..] unread)
        {
            yield return $"The replicas of {SitePicture.List(unread)} have not started, or have not read their storage yet. Wait for them, "
                + "because a promotion would leave these groups out.";
        }

        if (_wanted.Cut is null && Unstarted is [_, ..] unstarted)
        {
            yield return $"This site has had data of {SitePicture.List(unstarted)}, but runs no replica with it. Unless you have removed "
                + "these groups or regions, start them first. The promotion does not fork one that starts later, so it may not serve, or "
                + "may repeat effects and issue fencing tokens that are too low.";
        }

        empty.RemoveAll(IsUnread);
        if (empty.Count > 0)
            yield return $"This site has no data of {SitePicture.List(empty)}. Whatever the primary had in them is lost.";
        if (promoted.FindAll(group =>
            FullReplicas(group).Count() < FullReplicas(group).Max(static one => (int?)one.Expected)) is [_, ..] few)
            yield return $"Only the replicas that are running become members, so {SitePicture.List(few)} will tolerate fewer failures.";
        if (LackingEvents is [_, ..] incomplete)
        {
            yield return $"Some published events of {SitePicture.List(incomplete)} may not have been copied. All copied events are "
                + "kept, but readers wait at the first missing one. In that case, fail back or call SmrClient.DiscardLostEvents.";
        }

        foreach (var problem in _picture.Own.Select(static report => report.Problem).OfType<string>().Distinct())
            yield return problem;
    }
}
