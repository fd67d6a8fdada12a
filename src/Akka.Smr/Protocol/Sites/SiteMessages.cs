using System.Text.Json.Serialization;
using Akka.Event;
using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Runtime.Platforms;

namespace Akka.Smr.Protocol.Sites;

/// <summary>The part of a node's knowledge that it stores.</summary>
/// <param name="Record">The record of the primary.</param>
internal sealed record SiteState(SiteRecord Record) : ISmrMessage
{
    /// <summary>The node's site, which shows whether the settings belong to this storage.</summary>
    public string Site { get; init; } = "";

    /// <summary>
    /// The union of the cuts that the standby has stored. No replica on this node has applied a later entry of its own accord.
    /// </summary>
    public SiteCut? Cut { get; init; }

    /// <summary>The decision of the change that makes this site the primary; null if it was not made yet.</summary>
    public SiteDecision? Decision { get; init; }

    /// <summary>The highest term that a call has reserved while it knew this node's record; zero in a state of version 1.1.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ReservedTerm { get; init; }

    /// <summary>The groups and regions that the node knows to exist; null in a state of version 1.1.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public SiteInventory? Inventory { get; init; }

    /// <summary>The agreement on the lease's terms; null if the node knows of none, and in a state of version 1.1.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public StoredAgreement? Lease { get; init; }

    /// <summary>The lists of this site that its other nodes have last announced; null if none has.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<NodeList>? Lists { get; init; }

    /// <summary>The third site's high-water mark; null until this node has read one under agreed terms.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ThirdSiteMark? ThirdSite { get; init; }

    /// <summary>The logs that this site's last rejoin has given up; null if the node knows of none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public SiteWaivers? Waivers { get; init; }

    /// <summary>
    /// True if this node has run as part of the primary while so much of the other site was silent that it could be promoted unnoticed.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOtherSiteSilent { get; init; }

    /// <summary>The last term before that of <see cref="Record"/> in which this node has known its site as the primary.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long FormerPrimaryTerm { get; init; }

    /// <summary>The last term in which this node has known its site as the primary; zero for none.</summary>
    [JsonIgnore]
    public long PrimaryTerm => Record.Primary == Site ? Record.Term : FormerPrimaryTerm;

    [JsonIgnore]
    public LeaseAgreement Agreement => Lease?.Agreement ?? LeaseAgreement.None;
}

/// <summary>The high-water mark of the third site. A third site that shows less has lost data.</summary>
/// <param name="Version">The version of the terms that name it.</param>
/// <param name="Index">Its log index; the maximum from a loss until the standby has granted a lease.</param>
/// <param name="RetiredVersion">The highest version of the terms that it has shown as retired.</param>
internal sealed record ThirdSiteMark(long Version, long Index, long RetiredVersion);

/// <summary>A site's list in <c>akka.smr.site.nodes</c>.</summary>
/// <param name="Nodes">The addresses in the list, sorted.</param>
/// <param name="UsedBy">The addresses of the nodes whose settings have that list.</param>
internal sealed record NodeList(IReadOnlyList<string> Nodes, IReadOnlyList<string> UsedBy);

/// <summary>Fixes the state from which a site continues as the primary, so that a repeated call uses the same.</summary>
/// <param name="Term">The term of the call that has stored it.</param>
/// <param name="Cut">The cut; null if there is no consistent one.</param>
/// <param name="KeepsWholeLogs">True if the entries after the cut are kept too.</param>
internal sealed record SiteDecision(long Term, SiteCut? Cut, bool KeepsWholeLogs)
{
    /// <summary>
    /// A promotion forks the groups up to this epoch even if they could elect a leader, because the other site may have been promoted
    /// meanwhile. Their successors get higher epochs, so a repeated call leaves those alone. It is null if the logs are cut.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ReplacedEpoch { get; init; }
}

/// <summary>Sent periodically to the nodes of both sites.</summary>
/// <param name="Site">The sender's site.</param>
/// <param name="Record">The sender's record.</param>
/// <param name="Groups">The groups outside regions of which the sender runs a replica.</param>
/// <param name="Regions">The regions of which the sender runs a replica.</param>
internal sealed record SiteHello(string Site, SiteRecord Record, IReadOnlyList<string> Groups, IReadOnlyList<string> Regions)
    : ISmrMessage, IDeadLetterSuppression
{
    /// <summary>True while the sender does not know its role, or cannot store it. No node waits for such a sender.</summary>
    public bool IsStarting { get; init; }

    /// <summary>True if the sender has taken its role without evidence that the other site has not been promoted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnconfirmed { get; init; }

    /// <inheritdoc cref="SiteState.IsOtherSiteSilent" />
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOtherSiteSilent { get; init; }

    /// <summary>True for the answer to a sender that is not listed, or is starting.</summary>
    public bool IsReply { get; init; }

    /// <summary>The feature level that the sender announces; zero from version 1.1.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int EntryVersion { get; init; }

    /// <summary>The level that the sender can read, if it holds a lower one. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int? SupportedLevel { get; init; }

    /// <summary>The time on the sender's clock, from a promotion until the other site rejoins. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset? SentAt { get; init; }

    /// <summary>From a node of the primary: its <see cref="SiteInventory.Held"/>. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<string>? Held { get; init; }

    /// <summary>The sender's vote on the lease's terms.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public LeaseVote? Vote { get; init; }

    /// <summary>The agreement that the sender has stored; null if it has none, or if the receiver has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public LeaseAgreement? Agreement { get; init; }

    /// <summary>The number of the sender's <see cref="SiteState.Waivers"/>; zero for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long WaiversNumber { get; init; }

    /// <summary>Those waivers, for a node of the same site that has announced a lower number. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public SiteWaivers? Waivers { get; init; }
}

/// <summary>The things that a node does besides merging the record of a <see cref="SiteRequest"/>.</summary>
internal enum SiteStep : byte
{
    /// <summary>Stores the request's cut and decision, if it has any.</summary>
    Update = 0,

    /// <summary>At the primary: takes a cut.</summary>
    TakeCut = 1,

    /// <summary>At the primary: prepares the regions for a switch-over.</summary>
    Prepare = 2,
}

/// <summary>
/// A request to a node's site actor. It is idempotent. The node answers with a <see cref="SiteReport"/> once it is durable.
/// </summary>
internal sealed record SiteRequest(long Id, SiteStep Step, SiteRecord Record) : ISmrMessage, IDeadLetterSuppression
{
    /// <summary>A cut that the standby has stored completely.</summary>
    public SiteCut? Cut { get; init; }

    /// <inheritdoc cref="SiteView.NextCut" />
    public SiteCut? NextCut { get; init; }

    /// <summary>True if <see cref="NextCut"/> applies, even if it is null.</summary>
    public bool IsFromDriver { get; init; }

    /// <summary>True to request <see cref="SiteReport.Settings"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WantsSettings { get; init; }

    /// <summary>The term with which the sender is about to replace the record.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ReservedTerm { get; init; }

    /// <summary>A decision, which the node stores unless it knows of a later term.</summary>
    public SiteDecision? Decision { get; init; }

    /// <summary>The waivers of a rejoin, which the nodes of that site store.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public SiteWaivers? Waivers { get; init; }

    /// <summary>For <see cref="SiteStep.TakeCut"/>: the groups outside regions that the cut needs, even if no node lists them.</summary>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>Likewise, the regions.</summary>
    public IReadOnlyList<string> Regions { get; init; } = [];
}

/// <summary>The answer to a <see cref="SiteRequest"/>.</summary>
/// <param name="Id">The request's id.</param>
/// <param name="Node">The node's name.</param>
/// <param name="Address">The node's address.</param>
/// <param name="State">What the node has stored.</param>
internal sealed record SiteReport(long Id, string Node, string Address, SiteState State) : ISmrMessage, IDeadLetterSuppression
{
    /// <summary>The node's replicas, for <see cref="SiteStep.Update"/>.</summary>
    public IReadOnlyList<ReplicaProgress> Replicas { get; init; } = [];

    /// <summary>The result of <see cref="SiteStep.TakeCut"/>.</summary>
    public SiteCut? Taken { get; init; }

    /// <summary>The duration of the lease in the node's settings; zero if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan LeaseDuration { get; init; }

    /// <inheritdoc cref="SiteLease.Problem" />
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? LeaseProblem { get; init; }

    /// <summary>True if the node would need a lease to serve, and has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksLease { get; init; }

    /// <summary>The node's values of the settings that all must share, by key; null unless they were requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyDictionary<string, string>? Settings { get; init; }

    /// <summary>See <see cref="GroupStatus.Culture"/>; null unless the settings were requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Culture { get; init; }

    /// <summary>See <see cref="GroupStatus.MissingPlatformData"/>; null unless the settings were requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public PlatformData? MissingPlatformData { get; init; }

    /// <summary>True at a primary that has lost a group or region, and does not bootstrap it. <see cref="Problem"/> names it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasLostData { get; init; }

    /// <summary>True while the node has a <see cref="SiteView.Wait"/>, which is then its <see cref="Problem"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsWaiting { get; init; }

    /// <summary>The reason why the step has failed; otherwise a problem that the node knows of, or null.</summary>
    public string? Problem { get; init; }

    /// <summary>The cause of <see cref="Problem"/>, if there is one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ReasonCode ProblemCode { get; init; }
}
