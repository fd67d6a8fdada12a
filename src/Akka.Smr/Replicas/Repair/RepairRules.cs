using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Repair;

namespace Akka.Smr.Replicas.Repair;

/// <summary>The conclusion of <see cref="RepairRules"/>.</summary>
internal closed record RepairDecision
{
    /// <summary>The replica discards its log, and keeps its identity, its vote and a vote floor.</summary>
    public sealed record Discard : RepairDecision;

    /// <summary>The replica takes a new storage id.</summary>
    public sealed record Replace(StorageReplacement Replacement) : RepairDecision;

    /// <summary>The replica waits for further members.</summary>
    public sealed record Wait(string Reason) : RepairDecision;

    /// <summary>The replica waits for an operator.</summary>
    public sealed record Refuse(string Reason) : RepairDecision;
}

/// <summary>
/// Decides whether and how corrupt storage is repaired. It changes only once another replica has shown that it has all that may be lost.
/// </summary>
/// <param name="found">What is left of the storage.</param>
/// <param name="own">This node's member, without a storage id.</param>
/// <param name="isStandby">True at a standby site, whose replicas have promised nothing.</param>
internal sealed class RepairRules(Salvage found, Member own, bool isStandby)
{
    /// <summary>The consent that the replica's site has stored.</summary>
    public Consent Consent { get; init; } = new();

    /// <summary>The successor for which the operator has given up this replica's log; null for none.</summary>
    public GroupId? GivenUpFor { get; init; }

    /// <summary>True if this node holds the member's slot. The leader's database then decides whether it is a copy.</summary>
    public bool HoldsSlot { get; init; }

    public RepairDecision Decide(IReadOnlyList<SurvivorReport> reports)
    {
        var peers = reports.Where(report => (found.Group ?? report.Group).Id == report.Group.Id && report.Group != default).ToList();
        var epoch = peers.Select(static peer => Math.Max(peer.Group.Epoch, peer.RecoveryFence.Epoch))
            .Append(found.Group?.Epoch ?? 0).Append(found.Last?.RecoveryFence.Epoch ?? 0).Append(found.RecoveryFenceEpoch).Max();
        var source = peers
            .Where(peer => peer is { Stage: SurvivorStage.Running, CanRepair: true, Configuration: not null } && peer.Group.Epoch == epoch)
            .MaxBy(static peer => (peer.Last.Term, peer.IsLeader, peer.Last.Index));
        if ((FindForeignData(peers) ?? FindOutdated(peers)) is { } refusal)
            return new RepairDecision.Refuse(refusal);
        if (source is null && found.RecoveryFenceEpoch > found.Group?.Epoch)
            return new RepairDecision.Refuse("A recovery has replaced its group, and no member of the successor has answered.");
        if (source is null)
            return new RepairDecision.Wait("No member with intact data of this group has answered.");

        var members = Array.FindAll(source.Configuration!.Members.ToArray(), member => member.Id == own.Id);
        var replaced = Replaced(members);
        members = Array.FindAll(members, member => replaced.Contains(member.Identity.Storage));
        if ((FindOtherNode(members) ?? FindOtherHistory(source, isMember: members.Length > 0)) is { } obstacle)
            return new RepairDecision.Refuse(obstacle);

        var promises = found.Group == source.Group ? found.Last?.Promises : null;
        if (promises is { Floor: var floor } && !source.Last.IsAtLeastAsUpToDateAs(floor))
            return new RepairDecision.Wait($"No member that has answered has the log up to index {floor.Index} of term {floor.Term}.");

        // Session limits show that an entry has the configuration, which a member that is refilled from the log alone needs.
        if (found is { IsIdentityIntact: true, IsEndIntact: true } && promises is not null && source.Configuration.Sessions is not null
            && Array.Exists(members, member => member.Identity == found.Self))
            return new RepairDecision.Discard();
        return source.IsLeader || isStandby
            ? new RepairDecision.Replace(new StorageReplacement(source.Group, replaced))
            : new RepairDecision.Wait("This replica may have lost its vote, so the other members must elect a leader without it.");
    }

    private static string? FindOutdated(List<SurvivorReport> peers) =>
        peers.Find(static peer => peer.IsOutdated) is { } peer ? FeatureLevels.DescribeOutdated(MemberNames.NameOf(peer.Self)) : null;

    /// <summary>Returns the storage ids that this node has had. If they are lost, the group's member of this name stands in.</summary>
    private List<StorageId> Replaced(Member[] namesakes)
    {
        List<StorageId> known = [.. found.Replacement?.Replaced ?? []];
        if (found.Self is { } self)
            known.Add(self.Storage);
        return found.IsIdentityIntact ? known : [.. known.Union(namesakes.Select(static member => member.Identity.Storage))];
    }

    private string? FindForeignData(List<SurvivorReport> peers) =>
        found.Last?.Record.Conflict is { } conflict ? $"The group has two histories. {conflict}"
        : found.Last is { } last && last.Self != found.Self ? $"Its last record was written by {last.Self}, and not by {found.Self}."
        : peers.DistinctBy(static peer => peer.Group.Id).Count() > 1 ? "Members of two groups of this name have answered."
        : null;

    private string? FindOtherNode(Member[] members) =>
        Array.Find(members, member => (member.Address != own.Address && !HoldsSlot) || member.Kind != own.Kind) is not { } other ? null
        : other.Kind != own.Kind ? "The group and this node's member list disagree on whether it is a witness. Correct the list."
        : $"The group has this member at {MemberNames.AddressOf(other)}, so this storage may be a copy. Start the node at that address.";

    private string? FindOtherHistory(SurvivorReport source, bool isMember)
    {
        if (found.Group is { } group && group != source.Group)
        {
            var consent = Consent with { IsMember = isMember, IsNamed = GivenUpFor == source.Group };
            var call = isStandby ? "SiteClient.Rejoin" : $"SmrClient.DiscardSupersededReplica with {MemberNames.AddressOf(own)}";
            return DiscardRule.Decide(new LocalLog(group, Last: null), source.Group, source.Ancestry, consent).Discards
                ? null
                : $"The group continues as {source.Group} without this replica, which may have commands that it lacks. Copy its storage if "
                    + $"you need them. Then call {call}.";
        }

        if (found.Last?.Promises is not { Committed: { Id.Index.Value: > 0 } committed } promises)
            return null;

        // A log that is less up to date than the floor may only lag.
        var isLost = source.Last.IsAtLeastAsUpToDateAs(promises.Floor)
            && (committed.Id.Index > source.Last.Index || source.Lineage.Contradicts(committed));
        return isLost ? $"The group has two histories: {MemberNames.NameOf(source.Self)} lacks the committed entry {committed.Id}." : null;
    }
}
