using System.Text.Json.Serialization;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Discarding;

/// <summary>
/// Records that a rejoin has given up a site's logs of one group. It names only epochs that existed at the call. So it never covers what a
/// later fork loses, and never expires.
/// </summary>
/// <param name="Successor">The group that the primary ran. The waiver covers all epochs from which that group descends.</param>
/// <param name="Reported">The epochs that the site's replicas have reported. The waiver covers them even if they are rivals.</param>
internal sealed record Waiver(GroupId Successor, IReadOnlyList<long> Reported)
{
    /// <summary>Returns the waiver for a group of the primary, given the groups whose logs the site's replicas have.</summary>
    public static Waiver For(GroupId successor, IEnumerable<GroupId> logs) =>
        new(successor, [.. logs.Where(log => successor.Succeeds(log)).Select(static log => log.Epoch).Distinct().Order()]);

    /// <summary>Returns true if a log of an earlier epoch was given up for a group, or for one from which that group descends.</summary>
    public bool Covers(GroupId own, GroupId successor, LogAncestry? ancestry)
    {
        // The position of the waiver's group in the line that has led to the successor.
        var position = successor == Successor ? int.MaxValue : ancestry?.ForkAfter(Successor) ?? -1;
        var isAncestor = ancestry?.ForkAfter(own) is >= 0 and var ended && ended < position;
        return position >= 0 && (isAncestor || Reported.Contains(own.Epoch));
    }
}

/// <summary>The waivers of a site's last rejoin. The site's nodes pass them on, and keep those with the highest number.</summary>
/// <param name="Site">The site that has rejoined.</param>
/// <param name="Number">Orders the rejoins of that site.</param>
/// <param name="Groups">One waiver for each group of the primary that a recovery or a promotion has founded.</param>
internal sealed record SiteWaivers(string Site, long Number, IReadOnlyList<Waiver> Groups)
{
    /// <summary>The term of the site's record at the rejoin; zero if version 1.4.0 has stored the waivers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Term { get; init; }

    /// <summary>Returns the waivers that a node of a site keeps when it hears of others.</summary>
    public static SiteWaivers? Merge(string site, SiteWaivers? own, SiteWaivers? heard) =>
        heard?.Site == site && heard.Number > (own?.Number ?? 0) ? heard : own;

    public Waiver? Find(GroupId group) => Groups.FirstOrDefault(waiver => waiver.Successor.Id == group.Id);
}
