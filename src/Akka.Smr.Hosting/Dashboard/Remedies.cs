using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>
/// Adapts messages whose remedies name methods of the .NET clients to the commands of the tool, which an operator can run. The node adapts
/// its responses and health checks. The tool does so again, for nodes of an earlier version.
/// </summary>
internal static partial class Remedies
{
    private static readonly Dictionary<string, string> Commands = new(StringComparer.Ordinal)
    {
        ["InspectSurvivors"] = "smr survivors",
        ["Recover"] = "smr recover",
        ["ResumeAfterRestore"] = "smr resume",
        ["DiscardSupersededReplica"] = "smr discard replica",
        ["DiscardSupersededReplicas"] = "smr discard replicas",
        ["DiscardLostEvents"] = "smr discard lost-events",
        ["ReplaceDivergedState"] = "smr diverged replace-state",
        ["AcceptChangedResults"] = "smr diverged accept-results",
        ["turning off BackupOptions.RequireLeader"] = "adding --without-leader",
        ["setting BackupOptions.WithoutEvents"] = "adding --without-events",
        ["BackupOptions.Except"] = "--except",
        ["TakeSnapshot"] = "smr snapshot",
        ["AddMember and RemoveMember"] = "smr members replace",
        ["RemoveMember"] = "smr members remove",
        ["ChangeCommitQuorum"] = "smr members commit-quorum",
        ["GetTransactions"] = "smr region transactions",
        ["RegionClient.Backup"] = "smr backup",
        ["RegionClient.Drain or smr region drain"] = "smr region drain",
        ["\"smr region drain\" or RegionClient.Drain"] = "smr region drain",
        ["RetireRegion"] = "smr region retire",
        ["setting acceptOpenTransactions"] = "adding --accept-open-transactions",
        ["SiteClient.Status"] = "smr site status",
        ["SiteClient.Promote"] = "smr site promote",
        ["SiteClient.Resume"] = "smr site resume",
        ["SiteClient.SwitchOver"] = "smr site switch-over",
        ["SwitchOver"] = "smr site switch-over",
        ["SiteClient.Rejoin"] = "smr site rejoin",
        ["PromotionOptions.OtherSiteIsStopped"] = "--other-site-is-stopped",
        ["PromotionOptions.AcceptInconsistentCut"] = "--accept-inconsistent-cut",
        ["PromotionOptions.AcceptLossOfShards"] = "--accept-loss-of",
        ["RecoveryOptions.Revision or PromotionOptions.Revision"] = "--revision",
    };

    /// <summary>Replaces the names of methods with those of the equivalent commands.</summary>
    [return: NotNullIfNotNull(nameof(message))]
    public static string? InCommands(string? message) =>
        message is null ? null : Method().Replace(message, static match => Commands[match.Groups["name"].Value]);

    [GeneratedRegex(
        @"(?<!\w)((Region|Smr)Client\.)?(?<name>InspectSurvivors|(?<=InspectSurvivors and )Recover|ResumeAfterRestore|ReplaceDivergedState"
        + @"|AcceptChangedResults|turning off BackupOptions\.RequireLeader|setting BackupOptions\.WithoutEvents"
        + @"|BackupOptions\.Except|setting acceptOpenTransactions|DiscardSupersededReplicas?|DiscardLostEvents"
        + @"|(?<=retire it with )RetireRegion|(?<=Rejoin and then )SwitchOver"
        + @"|(?<=Call )TakeSnapshot|AddMember and RemoveMember|(?<=Client\.)(RemoveMember|ChangeCommitQuorum|GetTransactions)"
        + @"|RegionClient\.(Backup|Drain or smr region drain)|""smr region drain"" or RegionClient\.Drain"
        + @"|SiteClient\.(Status|Promote|Resume|SwitchOver|Rejoin)|RecoveryOptions\.Revision or PromotionOptions\.Revision"
        + @"|PromotionOptions\.(OtherSiteIsStopped|AcceptInconsistentCut|AcceptLossOfShards))\b")]
    private static partial Regex Method();
}
