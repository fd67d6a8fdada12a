using Akka.Smr.Protocol.Discarding.Earlier;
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

    /// <summary>The group's waiver from that site's last rejoin; null for none.</summary>
    public Waiver? Waiver { get; init; }

    /// <summary>
    /// True if the log may have taken commands after that rejoin. Its site has become the primary again, and the old members of its epoch
    /// may have elected a leader there before they met the successor.
    /// </summary>
    public bool MayHaveServedSinceRejoin { get; init; }

    /// <summary>For <see cref="EarlierForks"/>: the highest epoch that the primary had at a rejoin of the site.</summary>
    public long DiscardEpoch { get; init; }

    /// <summary>For <see cref="EarlierForks"/>: true if the log is a standby's copy, and its site has been promoted.</summary>
    public bool IsLeftByPromotion { get; init; }

    /// <summary>For <see cref="EarlierForks"/>: true if a <see cref="LogRelation.PresumedPrefix"/> counts as a prefix.</summary>
    public bool AcceptsPresumption { get; init; }

    /// <summary>Returns the consent that a site has stored for this node's log of a group.</summary>
    public static Consent Of(SiteContext node, SiteView view, GroupId group) => new()
    {
        Site = view.Role == SiteRole.None ? "" : node.Settings.Name,
        Waiver = view.Waivers?.Find(group),
        MayHaveServedSinceRejoin = node.LastTermWithLeaderOf(group) > view.Waivers?.Term,
        DiscardEpoch = view.Record.DiscardEpochOf(node.Settings.Name),
    };
}
