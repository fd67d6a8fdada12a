using System.Text.Json;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Model.Settings;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Keeps a node that holds feature level 9 out of a region that replicates commands. The hold promises a rollback, and the switch to
/// decisions cannot be undone. Such a node follows no plan of the region, so it sends no heartbeat and opens no shard.
/// </summary>
/// <remarks>
/// The node's replica of group 0 still votes and follows its leader. Only that group's majority can tell that no switch was committed.
/// </remarks>
internal sealed class DecisionHold(Smr smr, RegionGroups groups)
{
    private const int LastLevelWithCommands = 9;

    /// <summary>The reason why this node takes no part in the region; null unless a current plan has shown one.</summary>
    public string? Refusal { get; private set; }

    // A standby reads the plan only from its own copy, so it relies on what the primary has put into the cuts.
    private bool IsStandbyOfCommands => groups.Site is { Role: SiteRole.Standby } site && site.GroupsToCopyOf(groups.Settings.Name)
        .Where(group => groups.NumberOf(group.Name) > 0)
        .Any(static shard => !JsonSerializer.Deserialize<ShardParameters>(shard.Parameters, ReflectedJson.Options)!.ReplicatesDecisions);

    /// <summary>Returns true if a node must not switch a region to decisions.</summary>
    public static bool AppliesTo(Smr smr) => smr.Settings.HeldFeatureLevel is > 0 and <= LastLevelWithCommands;

    /// <summary>Returns the reason why a node cannot run the region of a plan, with both ways forward; null if it can.</summary>
    public static string? RefusalOf(RegionPlan plan, Smr smr, string region) =>
        plan is { IsFounded: true, ReplicatesDecisions: false } && AppliesTo(smr)
            ? $"The region \"{region}\" replicates commands. This version would switch it to decisions, which cannot be undone, so it does "
                + $"not run the region while {FeatureLevelHold.Path} holds level {LastLevelWithCommands}. Its data is intact. Either run "
                + "the region on 1.4.0 and switch it to decisions there first, or remove the hold."
            : null;

    /// <summary>Returns true if the node may follow a plan that it has read.</summary>
    /// <param name="found">The plan.</param>
    /// <param name="known">The plan that the node follows. If it has shards, it has shown the switch, which a recovery may lose.</param>
    /// <param name="isCurrent">False if the plan may come from a replica that has not applied the switch yet.</param>
    public bool Admits(RegionPlan found, RegionPlan known, bool isCurrent)
    {
        if (known.IsFounded || !found.IsFounded)
            return true;
        var refusal = RefusalOf(found, smr, groups.Settings.Name);
        if (refusal is null)
        {
            Refusal = null;
            return true;
        }

        if (Refusal is null && (isCurrent || IsStandbyOfCommands))
        {
            Refusal = refusal;
            smr.System.Log.Error("{0}", refusal);
        }

        return false;
    }
}
