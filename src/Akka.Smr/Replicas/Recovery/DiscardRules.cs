using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Recovery;

/// <summary>
/// Decides whether a replica that is no member of its group's successor may discard its log, and wait to be added. That is so if each entry
/// is in the successor, or was given up by an operator's call. Any other replica stops, and keeps its data.
/// </summary>
internal sealed class DiscardRules(string group, bool isInRegion, SiteView site, SiteSettings settings)
{
    public bool MayDiscard(SurvivorReport own, GroupId successor, EntryId kept = default) =>
        !own.HasData || IsRegionSurvivor(own, successor) || IsOlderThanKeptLog(own, kept) || IsCopyLeftByPromotion(own)
        || (site.PromotedFrom?.Find(group) is { } cut && (IsWithin(cut, own) || WasGivenUpBefore(cut, own)));

    /// <summary>True for a log that ends within a promotion's cut, such as that of a shard that a switch-over had moved away.</summary>
    private static bool IsWithin(CutPosition cut, SurvivorReport own) => cut.Group == own.Group && own.Last.Index.Value <= cut.Index;

    /// <summary>True for a log that a rejoin gave up for the group of a later promotion's cut, and that has not been erased yet.</summary>
    private bool WasGivenUpBefore(CutPosition cut, SurvivorReport own) =>
        cut.Group.Succeeds(own.Group) && cut.Group.Epoch <= site.Record.DiscardEpochOf(settings.Name);

    /// <summary>
    /// True for a region's replica that took part in this very recovery, which has kept the best of the logs. The region may place the
    /// group on its node again.
    /// </summary>
    private bool IsRegionSurvivor(SurvivorReport own, GroupId successor) =>
        isInRegion && site.TakesCommands && !own.Fence.IsSuperseded && own.Fence.Epoch == successor.Epoch;

    /// <summary>
    /// True for a region's log that ends no later than <see cref="GroupExists.Kept"/>, such as that of a shard that had moved away. The
    /// replica must have stopped, or its log could still grow. A wipe is no remedy, because the node may be another shard's only member.
    /// </summary>
    /// <remarks>
    /// A recovery chooses among its survivors by the same comparison, and would have given this log up too. A fork records no earlier
    /// terms, so the rule cannot prove that the log is a prefix of the kept one.
    /// </remarks>
    private bool IsOlderThanKeptLog(SurvivorReport own, EntryId kept) => isInRegion && site.TakesCommands && own.Fence.IsSuperseded
        && kept != default && own.Last.Index <= kept.Index && own.Last.Term <= kept.Term;

    /// <summary>
    /// True for a standby replica that was down while its site was promoted. Its entries after the cut were given up with that promotion.
    /// </summary>
    private bool IsCopyLeftByPromotion(SurvivorReport own) =>
        site is { Role: SiteRole.Primary, Record.Change: SiteChange.Promotion } && own.Configuration is { } configuration
        && !configuration.Members.ToArray().Any(member => member.Identity == own.Self.Identity
            || settings.Nodes.Any(node => node.Address == MemberNames.AddressOf(member)));
}
