using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;

namespace Akka.Smr.Sites;

/// <summary>
/// The steps that a promotion and a switch-over share. They hold no state that the nodes lack, so a call may stop at any step.
/// </summary>
/// <remarks>
/// <see cref="Begin"/> and <see cref="Decide"/> are the two phases of single-decree Paxos among the site's nodes. So all calls that
/// continue one change use the same cut, even if they reach different nodes.
/// </remarks>
internal sealed class Takeover(SiteCalls calls)
{
    private SiteSettings Settings => calls.Settings;

    /// <summary>Ends a call that has seen a later call's record. With that record's term, it would pass every check of the nodes.</summary>
    public static void ThrowIfSuperseded(SiteRecord own, SiteRecord seen)
    {
        if (seen.Term > own.Term)
            throw Superseded();
    }

    /// <summary>Ends a call if its own node has stored a later call's record.</summary>
    public void ThrowIfSuperseded(SitePicture picture) => ThrowIfSuperseded(picture.Record, calls.Site.View.Record);

    /// <summary>Returns the reason why this node cannot finish a change for these groups; null if it can.</summary>
    public string? MissingRegion(IEnumerable<(string Name, string Owner)> groups) =>
        CutService.OwnersOf(groups).Regions.FirstOrDefault(region => !calls.Site.Participants.ContainsKey(region)) is { } missing
            ? $"This node has not started the region {missing}. Make the call through a node that has started all regions."
            : null;

    /// <summary>
    /// Makes a majority of this site, and the nodes of the other that answer, store that this site is becoming the primary.
    /// </summary>
    /// <param name="before">The picture before the change.</param>
    /// <param name="change">The kind of the change.</param>
    /// <param name="isOnlyStep">True if no group has to change, so that this step also finishes the change.</param>
    public async Task<SitePicture> Begin(SitePicture before, SiteChange change, bool isOnlyStep = false)
    {
        var now = calls.System.Scheduler.Now;
        var (record, term) = (before.Record, TermAfter(before, now.ToUnixTimeMilliseconds()));
        await Reserve(term, before, change).ConfigureAwait(false);
        var next = new SiteRecord(term, Settings.Name, change)
        {
            FirstTerm = record.Primary == Settings.Name && !record.IsComplete ? record.FirstTerm : term,
            IsComplete = isOnlyStep,
            IsFinished = isOnlyStep,
            DiscardEpoch = record.DiscardEpochOf(Settings.OtherName),
            PrimaryDiscardEpoch = record.DiscardEpochOf(Settings.Name),
            HaltedEpoch = before.Role switch
            {
                SiteRole.Halted => before.Replicas.SelectMany(static group => group).Max(static one => (long?)one.Replica.Group.Epoch),
                SiteRole.Promoting => record.HaltedEpoch,
                _ => null,
            },
        };
        next = PromotionOrder.Begin(next, record, now);

        // A reversal has only one possible decision. Without it, a repeated call would wait for a cut of groups that have not left.
        var decision = before.Role == SiteRole.HandingOver && change == SiteChange.SwitchOver
            ? new SiteDecision(term, null, KeepsWholeLogs: true)
            : null;
        var begun = await Store(new SiteRequest(1, SiteStep.Update, next) { Decision = decision }, before).ConfigureAwait(false);
        return begun.HighestTerm > term ? throw Superseded() : begun;
    }

    /// <summary>Makes a majority of this site store the decision.</summary>
    public Task<SitePicture> Decide(SitePicture begun, SiteDecision decision) =>
        Store(new SiteRequest(1, SiteStep.Update, begun.Record) { Decision = decision with { Term = begun.Record.Term } }, begun);

    /// <summary>Lets this site take commands, and returns its regions to service.</summary>
    public async Task Finish(SitePicture picture, PromotionOptions options)
    {
        if (picture.Record.IsFinished)
            return;
        calls.Report("taking commands.");
        picture =
            await Store(new SiteRequest(1, SiteStep.Update, picture.Record with { IsComplete = true }), picture).ConfigureAwait(false);
        foreach (var region in Regions(picture))
        {
            var groups = picture.Replicas.Where(group => group.First().Replica.Owner == region).Select(static group => group.Key).ToList();
            var members = await Task.WhenAll(groups.Select(group => MembersOf(group, picture))).ConfigureAwait(false);
            await ParticipantOf(region).Adopt(
                groups.Zip(members).Where(static group => group.Second.Count > 0).ToDictionary(), options, calls.Progress,
                calls.CancellationToken).ConfigureAwait(false);
        }

        await Store(new SiteRequest(1, SiteStep.Update, picture.Record with { IsFinished = true }), picture).ConfigureAwait(false);
    }

    public async Task Resume()
    {
        var picture = calls.Site.View is { Role: SiteRole.Primary, Record: var record }
            ? await calls.Update(new SiteRequest(1, SiteStep.Update, record), Settings.Nodes.Select(static node => node.Address))
                .ConfigureAwait(false)
            : throw SiteCalls.Refused($"The site {Settings.Name} has the role {calls.Site.View.Role}. Resume the primary.");
        var (groups, regions) = OwnersOf(picture);
        foreach (var region in regions)
            await ParticipantOf(region).Resume(calls.CancellationToken).ConfigureAwait(false);
        foreach (var client in groups.Select(calls.ClientOf).OfType<SmrClient>())
        {
            if (await client.ResumeAfterRestore(calls.CancellationToken).ConfigureAwait(false) is { IsDone: false } failed)
                throw SiteCalls.Unavailable($"The group {client.Group} has not resumed, so call again. {failed.Detail}");
        }

        if (Array.FindAll(groups, group => calls.ClientOf(group) is null) is [_, ..] elsewhere)
        {
            throw SiteCalls.Unavailable(
                $"This node has not started {SitePicture.List(elsewhere)}. All other groups have resumed. Call ResumeAfterRestore for "
                + "those on a node that runs them.");
        }
    }

    private static SmrRejectedException Superseded() => SiteCalls.Unavailable(
        "Another promotion or switch-over has taken over. Wait for it, and check the status of the sites. If it fails too, call again.");

    /// <summary>The clock orders two changes that have no node in common, or only nodes of version 1.1.0.</summary>
    private long TermAfter(SitePicture picture, long now)
    {
        var own = ((Actor.ExtendedActorSystem)calls.System).Provider.DefaultAddress.ToString();
        var position = Settings.Nodes.Concat(Settings.OtherNodes).Select(static node => node.Address).Order(StringComparer.Ordinal)
            .TakeWhile(address => address != own).Count();
        return (Math.Max((picture.HighestTerm >> PromotionOrder.NodeBits) + 1, now) << PromotionOrder.NodeBits) + position;
    }

    /// <summary>
    /// Makes the nodes store the term, so that no call with a lower one gets past <see cref="Begin"/>. Throws if the picture is outdated:
    /// it ages while its survey waits for a silent node, or while the process pauses.
    /// </summary>
    private async Task Reserve(long term, SitePicture before, SiteChange change)
    {
        var current = await Store(new SiteRequest(1, SiteStep.Update, before.Record) { ReservedTerm = term }, before).ConfigureAwait(false);
        if (current.HighestTerm > term || current.Record.IsComplete != before.Record.IsComplete)
            throw Superseded();
        if (change == SiteChange.SwitchOver && current.OtherMinority is { } minority)
            throw SiteCalls.Unavailable($"{minority} Then call again.");
    }

    private static (string[] Groups, string[] Regions) OwnersOf(SitePicture picture) =>
        CutService.OwnersOf(picture.Replicas.Select(static group => (group.Key, group.First().Replica.Owner)));

    private static string[] Regions(SitePicture picture) => OwnersOf(picture).Regions;

    private ISiteParticipant ParticipantOf(string region) =>
        calls.Site.Participants.GetValueOrDefault(region) ?? throw SiteCalls.Refused(MissingRegion([("", region)])!);

    /// <summary>Returns the voters of a group that runs at this site; none for a copy that has not become a group.</summary>
    private async Task<IReadOnlyList<MemberAddress>> MembersOf(string group, SitePicture picture)
    {
        var survivors = await calls.RecoveryOf(group).Inspect([.. picture.AddressesOf(group)], discovers: false).ConfigureAwait(false);
        var members = survivors.Source?.Configuration?.Members.ToArray() ?? [];
        return members.Any(member => survivors.Find(member) is not null)
            ? [.. members.Select(static member => new MemberAddress(MemberNames.NameOf(member), MemberNames.AddressOf(member)))]
            : [];
    }

    private async Task<SitePicture> Store(SiteRequest request, SitePicture before)
    {
        var picture = await calls.Update(request, before.Addresses).ConfigureAwait(false);
        ThrowIfSuperseded(request.Record, picture.Record);
        if (picture.Record.IsContested && !before.Record.IsContested)
            throw SiteCalls.Refused(SiteRecord.ContestedText);
        return picture.OwnMinority is { } minority ? throw SiteCalls.Unavailable($"{minority} Then call again.") : picture;
    }
}
