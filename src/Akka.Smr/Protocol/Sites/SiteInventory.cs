using System.Text.Json.Serialization;

namespace Akka.Smr.Protocol.Sites;

/// <summary>
/// The groups and regions that a node knows to have been bootstrapped. It is stored with the node's role, so a node that has lost its
/// storage has an unconfirmed one.
/// </summary>
internal sealed record SiteInventory
{
    /// <summary>True from a start with empty storage until the node has learned what exists elsewhere.</summary>
    public bool IsUnconfirmed { get; init; }

    /// <summary>The groups and regions of which this node has had data, sorted. One that becomes local is removed.</summary>
    public IReadOnlyList<string> Held { get; init; } = [];

    /// <summary>The groups and regions of which other nodes had data when this node last asked them, sorted.</summary>
    public IReadOnlyList<string> Elsewhere { get; init; } = [];

    /// <summary>
    /// The groups and regions of which other nodes of this site have had data, sorted. They do not restrict this node. A wiped node adopts
    /// them, because it may have been the only one with such a group.
    /// </summary>
    public IReadOnlyList<string> AtSite { get; init; } = [];

    /// <summary>Each region's last <see cref="LocalReports.Hosted"/>, sorted by region; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<HostedShards>? Hosted { get; init; }

    /// <summary>Returns the entry of a group or of its region. A group and a region may have the same name.</summary>
    public static string EntryOf(string group, string owner) => group == owner ? group : $"region:{owner}";

    /// <summary>Returns the entries of the group and of the region that have a name.</summary>
    public static string[] EntriesOf(string name) => [name, EntryOf("", name)];

    public bool Lists(string owner) => Held.Contains(owner) || Elsewhere.Contains(owner);

    /// <summary>Explains why a primary does not bootstrap groups or regions that have existed, with the operator's choices.</summary>
    public static string DescribeLoss(string names, SiteSettings site, SiteRecord record)
    {
        var (own, other) = (site.Name, site.OtherName);
        var option = record.RoleOf(other) == SiteRole.Halted ? " with PromotionOptions.AcceptInconsistentCut" : "";
        return $"The site {own} does not bootstrap {names} again, because {other} may have the only copy of the data. If stopped nodes of "
            + $"{own} have it, start them. Otherwise, to keep the data of {other}, stop all nodes of {own}, and call SiteClient.Promote "
            + $"at {other}{option}. To give that data up, start {other} with empty storage, or stop it and set "
            + $"akka.smr.site.bootstrap-alone = on at {own}.";
    }

    /// <summary>Explains why a primary with empty storage waits for the other site, with the remedy.</summary>
    public static string DescribeWait(string names, SiteSettings site) =>
        $"The site {site.Name} does not bootstrap {names} until a majority of the nodes of {site.OtherName} has answered, because that "
        + $"site may have the data, or be the primary by now. Start {site.OtherName}, or repair the link. For a first start without "
        + $"{site.OtherName}, start the nodes of {site.Name} with akka.smr.site.bootstrap-alone = on.";

    /// <summary>Names the step by which a site that is not the primary starts from backups.</summary>
    public static string DescribeRestore(SiteSettings site) =>
        $"If the data of both sites is lost, start {site.Name} with empty storage, restore-from and akka.smr.site.bootstrap-alone = on, "
        + "and call SiteClient.Promote there with PromotionOptions.OtherSiteIsStopped and PromotionOptions.AcceptInconsistentCut.";

    public bool Equals(SiteInventory? other) =>
        IsUnconfirmed == other?.IsUnconfirmed && Held.SequenceEqual(other.Held) && Elsewhere.SequenceEqual(other.Elsewhere)
        && AtSite.SequenceEqual(other.AtSite) && (Hosted ?? []).SequenceEqual(other.Hosted ?? []);

    public override int GetHashCode() => Held.Count ^ Elsewhere.Count;
}
