using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Discarding;

/// <summary>The operator's calls that may have given up a replica's log.</summary>
internal sealed record Consent
{
    /// <summary>True if the successor's configuration has the replica's storage. Only a recovery that has compared it does that.</summary>
    public bool IsMember { get; init; }

    /// <summary>True if the operator has named the replica in <c>SmrClient.DiscardSupersededReplica</c>.</summary>
    public bool IsNamed { get; init; }

    /// <summary>The replica's site; empty for none.</summary>
    public string Site { get; init; } = "";

    /// <summary>True if that site is the primary, and a promotion has made it so.</summary>
    public bool IsSitePromoted { get; init; }

    /// <summary>The group's waiver from that site's last rejoin; null for none.</summary>
    public Waiver? Waiver { get; init; }

    /// <summary>For <see cref="EarlierForks"/>: the highest epoch that the primary had at a rejoin of the site.</summary>
    public long DiscardEpoch { get; init; }

    /// <summary>For <see cref="EarlierForks"/>: true if the log is a standby's copy, and its site has been promoted.</summary>
    public bool IsLeftByPromotion { get; init; }

    /// <summary>For <see cref="EarlierForks"/>: true if a <see cref="LogRelation.PresumedPrefix"/> counts as a prefix.</summary>
    public bool AcceptsPresumption { get; init; }

    /// <summary>Returns the consent that a site has stored for the logs of a group.</summary>
    public static Consent Of(SiteView view, string site, GroupId group) => new()
    {
        Site = view.Role == SiteRole.None ? "" : site,
        IsSitePromoted = view is { Role: SiteRole.Primary, Record.Change: SiteChange.Promotion },
        Waiver = view.Waivers?.Find(group),
        DiscardEpoch = view.Record.DiscardEpochOf(site),
    };
}
