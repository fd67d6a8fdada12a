using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites;

/// <summary>
/// Drives one call that lets a site discard what only it has, and follow the primary. The permission covers the groups that the primary
/// runs now, and no successor that a later recovery founds.
/// </summary>
internal sealed class Rejoin(SiteCalls calls)
{
    public async Task Run(bool isConfirmed)
    {
        var (picture, own, other) = (await calls.Inspect().ConfigureAwait(false), calls.Settings.Name, calls.Settings.OtherName);
        if (picture.Role is not (SiteRole.Halted or SiteRole.Standby))
            throw SiteCalls.Refused($"The site {own} has the role {picture.Role}. Only a halted site or a standby can rejoin.");
        if (picture.Record.IsContested)
            throw SiteCalls.Refused(SiteRecord.ContestedText);
        if (!picture.Record.IsFinished)
            throw SiteCalls.Refused($"{other} has not finished becoming the primary, so {own} keeps its data. Repeat that call first.");
        if (picture.LossAtPrimary is { } loss)
            throw SiteCalls.Refused($"{other} has lost data, so {own} keeps its own. {loss}");
        if (!isConfirmed)
        {
            throw SiteCalls.Refused(
                $"Rejoining discards the commands that {own} has and {other} lacks. Copy the storage of {own} if you need them. Then "
                + "confirm with discardLostCommands.");
        }

        if (picture.Others.Count == 0)
            throw SiteCalls.Unavailable($"No node of {other} has answered. {SiteInventory.DescribeRestore(calls.Settings)}");

        // The cut also shows that all groups of the primary work, before the only other copy is given up.
        var cut = (await calls.AskPrimary(SiteCalls.CutRequest(picture.Record, null, []), picture).ConfigureAwait(false)).Taken!;
        if (Unrelated(picture, cut) is [_, ..] unrelated)
        {
            throw SiteCalls.Refused(
                $"{own} and {other} have each bootstrapped or restored their own {SitePicture.List(unrelated)}, so {own} cannot follow "
                + $"with the data that it has. Nothing has changed. To keep the data of {own}, stop all nodes of {other}, call "
                + $"SiteClient.Promote at {own}{(picture.Role == SiteRole.Halted ? " with PromotionOptions.AcceptInconsistentCut" : "")}, "
                + $"and wipe the storage of {other} before it rejoins. To keep the data of {other} instead, stop the nodes of {own}, wipe "
                + "their storage, start them, and call again.");
        }

        var record = picture.Record with
        {
            IsRejoined = true,
            DiscardEpoch = cut.Groups.Select(static position => position.Group.Epoch).Append(picture.Record.DiscardEpoch).Max(),
        };
        var stored = await calls.Update(new SiteRequest(1, SiteStep.Update, record), picture.Addresses).ConfigureAwait(false);
        Takeover.ThrowIfSuperseded(record, stored.Record);
        if (!stored.Addresses.Any())
            throw SiteCalls.Unavailable($"No node has confirmed that {own} rejoins. Check their storage, and call again.");
    }

    /// <summary>Returns the groups and regions of which this site has data, and none that has a common origin with the primary's.</summary>
    private static List<string> Unrelated(SitePicture picture, SiteCut cut) =>
    [
        .. from position in cut.Groups
           from replica in picture.ReplicasOf(position.Name)
           where replica.Group != default
           group replica.Group.Id == position.Group.Id by (position.Owner, IsRegion: position.Name != position.Owner) into isRelated
           where !isRelated.Contains(true)
           select isRelated.Key.Owner,
    ];
}
