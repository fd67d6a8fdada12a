using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Replicas.Lifecycle.Earlier;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>
/// Decides whether a starting replica runs, bootstraps, joins, waits or refuses. It is a pure function of the facts. A fact that costs a
/// read or a message is requested only if the verdict depends on it.
/// </summary>
internal static class StartupRules
{
    private const string Consequence = "The replica does not start, because both sites could acknowledge commands. Its data is intact.";

    public static StartupVerdict Decide(StorageFacts facts) =>
        (facts.HasRecords ? CheckRegionData(facts) ?? CheckStoredRole(facts) : null)
        ?? (facts.HasGroup ? new StartupVerdict(StartupStep.Run) : DecideWithoutGroup(facts));

    /// <summary>
    /// Returns true if a table file without a journal forbids a bootstrap. It does not if the settings ask for a restore, allow a journal
    /// that loses its records, or never lead to a bootstrap.
    /// </summary>
    public static bool HeedsTableFiles(GroupSettings settings) =>
        !settings.AllowVolatileJournal && settings.RestoreFrom.Length == 0 && !IsAddedByRegion(settings);

    /// <summary>
    /// Describes the group's earlier use of storage without records; null if there was none. Such storage takes no part in a bootstrap,
    /// because the node has most likely returned under another name or with another journal.
    /// </summary>
    public static string? DescribeEarlierUse(StorageFacts facts)
    {
        var (settings, own) = (facts.Settings, facts.Settings.NodeName);

        // A volatile journal loses its records but leaves the member's entry, which the settings allow.
        var names = (facts.Owners ?? []).Where(name => !settings.AllowVolatileJournal || name != own).ToList();
        if (names.Contains(own))
        {
            return $"This storage has held records of member {own}, and its journal has none: check that journal-plugin-id points to the "
                + "journal that it used before.";
        }

        if (names.Count > 0)
        {
            var known = names.Select(static name => name is null ? "one that this version can't read" : $"\"{name}\"");
            return $"This storage holds the group {settings.Name} under the name {string.Join(", ", known)}, and this node is called "
                + $"\"{own}\". If it is the same member, at a new address or renamed, set akka.smr.node-name to its previous name, and put "
                + "its new address in the list of members.";
        }

        return facts.OrphanedTableFile is { } file
            ? $"The tables folder has the file {file} of this group, but the journal has no records for it. If no other member has the "
                + "group, put back this member's journal and snapshots, or restore the group from a backup."
            : null;
    }

    private static StartupVerdict? CheckRegionData(StorageFacts facts) => facts.RegionData switch
    {
        null when !facts.RecordsOwnerKind && RegionDataCheck.AppliesTo(facts.Settings) => new(StartupStep.ProbeRegionData),
        { Refusal: { } refusal } => new(StartupStep.Refuse, refusal),
        _ => null,
    };

    /// <summary>
    /// Refuses a group that has belonged to both sites, if the settings alone have ended that. It would ignore the site's role and lease.
    /// </summary>
    private static StartupVerdict? CheckStoredRole(StorageFacts facts)
    {
        if (facts.IsFollowed || facts.Sites.IgnoresStoredRole)
            return null;
        var stored = facts.StoredRole?.State;
        var isHeld = stored?.Inventory?.Held.Contains(SiteInventory.EntryOf(facts.Settings.Name, facts.Settings.Owner));
        var binding = stored is null ? null : SiteBinding.ReasonOf(stored);
        if (facts.Sites.IsEnabled)
        {
            return stored is not null && isHeld != true ? null
                : binding is null || facts.IsSiteStarting ? new StartupVerdict(StartupStep.WaitForRole)
                : new StartupVerdict(
                    StartupStep.Refuse,
                    $"{binding} But akka.smr.site.local-groups now lists {facts.Settings.Owner}, and {facts.Sites.OtherName} has not "
                    + $"reported the same. {Consequence} Remove it from that list, or list it on all nodes of both sites.");
        }

        return facts.StoredRole switch
        {
            null => new(StartupStep.ProbeStoredRole),
            { Failure: { } failure } =>
                new(StartupStep.Refuse, $"Cannot read from the snapshot store whether this node belongs to a site: {failure}"),

            // A state of version 1.1.0 has no inventory, so it applies to every group.
            _ when binding is not null && isHeld != false => new(
                StartupStep.Refuse,
                $"{binding} But akka.smr.site.name is empty. {Consequence} Restore the section akka.smr.site. If the other site is stopped "
                + "permanently, or this storage is a copy for another deployment, set akka.smr.site.ignore-stored-role = on instead."),
            _ => null,
        };
    }

    private static StartupVerdict DecideWithoutGroup(StorageFacts facts) => facts switch
    {
        { Owners: null } => new(StartupStep.ProbeOwners),
        { Settings.ExternalOrder: not null } => new(StartupStep.RunExternal),
        { IsAtOtherSite: true } => new(StartupStep.Follow),
        { SiteObstacle: { } obstacle, Settings.Bootstrap: BootstrapMode.New } => new(StartupStep.WaitForSite, obstacle),
        _ when facts.SiteObstacle is not null || facts.AwaitsPlan || DescribeEarlierUse(facts) is not null => new(StartupStep.Join),
        { Settings.Bootstrap: BootstrapMode.New } => BootstrapOnce(facts),
        _ when !MayHelpDespiteJoin(facts) => new(StartupStep.Join),
        { IsConfirmedNew: true } => BootstrapOnce(facts),
        _ => new(StartupStep.ProbeMembers),
    };

    /// <summary>Empty storage looks like a first start, also after a rollout has replaced all members.</summary>
    private static StartupVerdict BootstrapOnce(StorageFacts facts) => facts switch
    {
        { IsRestoreExpected: true } or { Settings.AllowVolatileJournal: true } => new(StartupStep.Bootstrap),
        { HasExistedInCluster: true } => new(
            StartupStep.WaitForMembers,
            $"The {RestoreTarget.Of(facts.Settings)} has existed in this Akka cluster, and this node finds no member with its data. It is "
            + "not bootstrapped again, because it would be empty. Start its members with their storage, or restore a backup with "
            + "restore-from. To start it empty, first stop all nodes that run it or its proxy."
            + (facts.Settings.FollowCluster ? "" : " If rollouts replace your nodes and their storage, set follow-cluster = on.")),
        { LacksDenials: true } => new(StartupStep.WaitForCluster),
        _ => new(StartupStep.Bootstrap),
    };

    /// <summary>
    /// <c>bootstrap = join</c> keeps the replacements of a lost majority from founding an empty group. It stays in their settings, so it
    /// must not prevent a group that a later release adds.
    /// </summary>
    private static bool MayHelpDespiteJoin(StorageFacts facts) =>
        facts is { HasAdmittedMember: true, HasSeenGroup: false, IsRestoreExpected: false } && !IsAddedByRegion(facts.Settings)
        && (facts.Settings.BootstrapExpect > 0 || facts.Settings.OwnEntry is not null);

    // A region ignores the configured mode. It chooses this one for a group that has existed.
    private static bool IsAddedByRegion(GroupSettings settings) => settings is { Bootstrap: BootstrapMode.Join, Region.Length: > 0 };
}
