using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Sites;

/// <summary>A node's stored knowledge of its site. A change is published on the event stream, after it is durable.</summary>
/// <param name="Role">The role of the node's site.</param>
/// <param name="Record">The record from which the role follows.</param>
[ExtensionApi]
internal sealed record SiteView(SiteRole Role, SiteRecord Record) : ILocalMessage
{
    /// <summary>The view of a node without sites, and of a group in <c>local-groups</c>.</summary>
    public static SiteView None { get; } = new(SiteRole.None, SiteRecord.Initial(""));

    /// <summary>The cut up to which the standby's replicas may apply entries; null if there is none yet.</summary>
    public SiteCut? Cut { get; init; }

    /// <summary>The oldest cut that the standby is still receiving; null if there is none. Its groups need replicas too.</summary>
    public SiteCut? NextCut { get; init; }

    /// <summary>The cut from which a promotion has continued, while its site is the primary; otherwise null.</summary>
    public SiteCut? PromotedFrom { get; init; }

    /// <summary>
    /// Explains why a restarted primary stays <see cref="SiteRole.Starting"/>, with the remedy; null if it does not. Such a node takes part
    /// in an operator's calls.
    /// </summary>
    public string? Wait { get; init; }

    /// <summary>True if the node can make an operator's call.</summary>
    public bool TakesCalls => Role != SiteRole.Starting || Wait is not null;

    /// <inheritdoc cref="SiteState.Waivers" />
    public SiteWaivers? Waivers { get; init; }

    /// <inheritdoc cref="SiteState.Inventory" />
    public SiteInventory? Inventory { get; init; }

    /// <inheritdoc cref="SiteInventory.Hosted" />
    public IReadOnlyList<HostedShards> Hosted => Inventory?.Hosted ?? [];

    /// <summary>True if leaders at this site admit commands.</summary>
    public bool TakesCommands => Role is SiteRole.None or SiteRole.Primary;

    /// <summary>True if replicas at this site that are not members are copies of the other site's groups.</summary>
    public bool HasCopies => Role is SiteRole.Standby or SiteRole.Promoting or SiteRole.TakingOver;

    /// <inheritdoc cref="SiteRecord.Term" />
    public long Term => Record.Term;

    /// <summary>The name of the primary site.</summary>
    public string Primary => Record.Primary;

    /// <summary>True during a change of the primary.</summary>
    public bool IsChanging => !Record.IsFinished;

    /// <inheritdoc cref="SiteRecord.IsRejoined" />
    public bool IsRejoined => Record.IsRejoined;

    /// <summary>Explains why neither site serves, with the remedy; null unless the record is contested.</summary>
    public string? Contest => Record.IsContested ? SiteRecord.ContestedText : null;

    /// <summary>True if this site's data is a primary's. A site that is becoming the primary without a cut was one before.</summary>
    public bool HasPrimaryData =>
        this is { Role: SiteRole.Primary or SiteRole.HandingOver } or { Role: SiteRole.Promoting or SiteRole.TakingOver, Cut: null };

    public bool HasRoleOf(SiteView other) => Role == other.Role && Record == other.Record;

    /// <summary>Returns true if the cuts of both views have the same term and groups, at whatever positions.</summary>
    public bool HasGroupsOf(SiteView other) => Cut?.Term == other.Cut?.Term && NamesInCuts().SequenceEqual(other.NamesInCuts());

    public bool IsInCut(string group) => Cut?.Find(group) is not null;

    /// <summary>Returns the groups of a region that need replicas at a standby, with possible duplicates.</summary>
    public IEnumerable<(string Name, string Parameters)> GroupsToCopyOf(string region) => (Cut?.Groups ?? []).Concat(NextCut?.Groups ?? [])
        .Where(group => group.Owner == region).Select(static group => (group.Name, group.Parameters));

    /// <summary>Returns the groups of a region that this site has copied from the current primary, if it is a standby.</summary>
    public IEnumerable<string> CopiedGroupsOf(string region) => Role == SiteRole.Standby && Cut is { } cut && cut.Term == Term
        ? cut.Groups.Where(group => group.Owner == region).Select(static group => group.Name)
        : [];

    /// <summary>
    /// Returns the shards that ran on this node before a restart, while the site has no cut that names them and may be unable to read the
    /// plan. Otherwise null.
    /// </summary>
    public (int InitialShards, IReadOnlyList<int> Numbers)? HostedShardsOf(string region) =>
        this is { Role: SiteRole.Starting or SiteRole.Halted or SiteRole.HandingOver }
            or { Role: SiteRole.Promoting, Record.HaltedEpoch: not null } or { Role: SiteRole.Promoting or SiteRole.TakingOver, Cut: null }
        && Hosted.FirstOrDefault(one => one.Region == region) is { } hosted
            ? (hosted.InitialShards, hosted.Numbers)
            : null;

    private IEnumerable<string> NamesInCuts() =>
        (Cut?.Groups ?? []).Concat((NextCut ?? Cut)?.Groups ?? []).Select(static group => group.Name);
}
