using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core.Calls;

/// <summary>
/// A call that lets a site discard what only it has, and follow the primary. The permission covers the groups that the primary runs now,
/// and no successor that a later recovery founds.
/// </summary>
internal sealed class RejoinCall(NodeContext node, bool isConfirmed) : SiteCall(node)
{
    private PrimaryQuery? _query;
    private TimeSpan? _waitsUntil;

    private string Own => Settings.Name;

    private string Other => Settings.OtherName;

    private string KeepOwnData =>
        $"To keep the data of {Own}, stop all nodes of {Other}, call SiteClient.Promote at {Own}"
        + $"{(Picture.Role == SiteRole.Halted ? " with PromotionOptions.AcceptInconsistentCut" : "")}, and wipe the storage of {Other} "
        + "before it rejoins.";

    protected override CallWork Advance(SitePicture? answers, object? result) => Phase switch
    {
        CallPhase.Inspecting or CallPhase.AwaitingStorage => OnInspected(answers!),
        CallPhase.TakingTrialCut => _query!.OnAnswered(result) is { } report ? OnTaken(report.Taken!) : AskForCut(),
        CallPhase.Finishing => answers!.Addresses.Any()
            ? new CallWork.Succeed()
            : throw SiteErrors.Unavailable($"No node has confirmed that {Own} rejoins. Check their storage, and call again."),
        _ => throw Unexpected(),
    };

    private CallWork OnInspected(SitePicture picture)
    {
        Picture = picture;
        if (Picture.Role is not (SiteRole.Halted or SiteRole.Standby))
            throw SiteErrors.Refused($"The site {Own} has the role {Picture.Role}. Only a halted site or a standby can rejoin.");
        if (Picture.Record.IsContested)
            throw SiteErrors.Refused(SiteRecord.ContestedText);
        if (!Picture.Record.IsFinished)
            throw SiteErrors.Refused($"{Other} has not finished becoming the primary, so {Own} keeps its data. Repeat that call first.");
        if (Picture.LossAtPrimary is { } loss)
            throw SiteErrors.Refused($"{Other} has lost data, so {Own} keeps its own. {loss}");
        if (!isConfirmed)
        {
            throw SiteErrors.Refused(
                $"Rejoining discards the commands that {Own} has and {Other} lacks. Copy the storage of {Own} if you need them. Then "
                + "confirm with discardLostCommands.");
        }

        if (Picture.Others.Count == 0)
            throw SiteErrors.Unavailable($"No node of {Other} has answered. {SiteInventory.DescribeRestore(Settings)}");

        // A replica shows its history only once it has read its storage. After the wait, one replica of each group will do.
        var unread = Picture.Replicas.Where(static group => group.Any(static one => IsUnread(one.Node, one.Replica)))
            .Select(static group => group.Key).ToList();
        if (unread.Count > 0 && Node.Facts.Now < (_waitsUntil ??= Node.Facts.Now + Patience))
            return Update(CallPhase.AwaitingStorage, UpdateOf(Picture.Record), Picture.Addresses, PollInterval);
        if (unread.FindAll(group => Picture.ReplicasOf(group).All(static one => one.Group == default)) is [_, ..] unknown)
        {
            throw SiteErrors.Unavailable(
                $"The replicas of {SitePicture.List(unknown)} at {Own} are still reading their storage. Nothing has changed. Call again "
                + "in a moment.");
        }

        // The cut also shows that all groups of the primary work, before the only other copy is given up.
        _query = new PrimaryQuery(CutRules.Request(Picture.Record, null, []), Picture, Settings.OtherName);
        return AskForCut();
    }

    private CallWork AskForCut() =>
        Enter(CallPhase.TakingTrialCut, _query!.Next() ?? throw SiteErrors.Unavailable(_query.Problem));

    private CallWork OnTaken(SiteCut cut)
    {
        if (Unrelated(cut) is [_, ..] unrelated)
        {
            throw SiteErrors.Refused(
                $"{Own} and {Other} have each bootstrapped or restored their own {SitePicture.List(unrelated)}, so {Own} cannot follow "
                + $"with the data that it has. Nothing has changed. {KeepOwnData} To keep the data of {Other} instead, stop the nodes of "
                + $"{Own}, wipe their storage, start them, and call again.");
        }

        var waivers = cut.Groups.ToDictionary(
            static position => position.Name,
            position => Waiver.For(position.Group, Picture.ReplicasOf(position.Name).Select(static replica => replica.Group)));
        var stuck = cut.Groups
            .SelectMany(position => Picture.Replicas[position.Name].Where(one => !Follows(one.Replica, position, waivers[position.Name])))
            .ToList();
        if (stuck.Count > 0)
        {
            var nodes = SitePicture.List(stuck.Select(static one => one.Node.Node).Distinct());
            throw SiteErrors.Refused(
                $"{Own} would not follow {Other}. On {nodes}, the data of "
                + $"{SitePicture.List(stuck.Select(static one => one.Replica.Name).Distinct())} has a later or another history, which only "
                + $"a wipe discards. Nothing has changed. {KeepOwnData} To keep the data of {Other} instead, stop {nodes}, wipe their "
                + "storage, start them, and call again.");
        }

        var record = Picture.Record with
        {
            IsRejoined = true,
            DiscardEpoch = cut.Groups.Select(static position => position.Group.Epoch).Append(Picture.Record.DiscardEpoch).Max(),
        };
        var forked = cut.Groups.Where(static one => GroupEpochs.IsRecovered(one.Group.Epoch)).Select(one => waivers[one.Name]).ToList();
        return Update(CallPhase.Finishing, UpdateOf(record) with { Waivers = Numbered(forked) }, Picture.Addresses);
    }

    /// <summary>The clock orders this call after one that only nodes have stored that are down now.</summary>
    private SiteWaivers? Numbered(List<Waiver> waivers)
    {
        var last = Picture.Own.Select(static report => report.State.Waivers?.Number ?? 0).DefaultIfEmpty().Max();
        var number = Math.Max(last + 1, Node.Facts.UtcNow.ToUnixTimeMilliseconds());
        return waivers.Count == 0 ? null : new SiteWaivers(Own, number, waivers) { Term = Picture.Record.Term };
    }

    private static bool IsUnread(SiteReport report, ReplicaProgress replica) => replica is { IsLoading: true, Problem: null }
        && replica.Group == default && report.State.Inventory?.Held.Contains(InventoryRules.EntryOf(replica)) == true;

    /// <summary>
    /// A replica gives up its log only for a successor. Its report is older than the cut, so it can have committed more of the same group
    /// only if the primary has lost entries. The origin of a region is judged as a whole.
    /// </summary>
    private static bool Follows(ReplicaProgress replica, CutPosition position, Waiver waiver)
    {
        if (replica.Group == position.Group)
            return !replica.HasOtherHistory && replica.Floor <= position.Index;
        var consent = new Consent { Waiver = waiver };
        var verdict = DiscardRule.Decide(new LocalLog(replica.Group, Last: null), position.Group, ancestry: null, consent);
        return verdict.Reason == DiscardReason.OtherGroup ? replica.Group == default || position.Name != position.Owner : verdict.Discards;
    }

    /// <summary>Returns the groups and regions of which this site has data, and none that has a common origin with the primary's.</summary>
    private List<string> Unrelated(SiteCut cut) =>
    [
        .. from position in cut.Groups
           from replica in Picture.ReplicasOf(position.Name)
           where replica.Group != default
           group replica.Group.Id == position.Group.Id by (position.Owner, IsRegion: position.Name != position.Owner) into isRelated
           where !isRelated.Contains(true)
           select isRelated.Key.Owner,
    ];
}
