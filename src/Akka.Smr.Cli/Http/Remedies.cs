using System.Text.RegularExpressions;

namespace Akka.Smr.Cli.Http;

/// <summary>Adapts a node's messages, whose remedies name methods of the .NET clients, to the commands of this tool.</summary>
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
        ["RetireRegion"] = "smr region retire",
        ["setting acceptOpenTransactions"] = "adding --accept-open-transactions",
        ["SiteClient.Status"] = "smr site status",
        ["SiteClient.Promote"] = "smr site promote",
        ["SiteClient.Resume"] = "smr site resume",
        ["SiteClient.SwitchOver"] = "smr site switch-over",
        ["SiteClient.Rejoin"] = "smr site rejoin",
        ["PromotionOptions.OtherSiteIsStopped"] = "--other-site-is-stopped",
        ["PromotionOptions.AcceptInconsistentCut"] = "--accept-inconsistent-cut",
        ["PromotionOptions.AcceptLossOfShards"] = "--accept-loss-of",
        ["RecoveryOptions.Revision or PromotionOptions.Revision"] = "--revision",
    };

    /// <summary>Replaces the names of methods with those of the equivalent commands.</summary>
    public static string InCommands(string message) => Method().Replace(message, static match => Commands[match.Groups["name"].Value]);

    [GeneratedRegex(
        @"\b((Region|Smr)Client\.)?(?<name>InspectSurvivors|(?<=InspectSurvivors and )Recover|ResumeAfterRestore|ReplaceDivergedState"
        + @"|AcceptChangedResults|turning off BackupOptions\.RequireLeader|setting BackupOptions\.WithoutEvents"
        + @"|BackupOptions\.Except|RetireRegion|setting acceptOpenTransactions|DiscardSupersededReplicas?|DiscardLostEvents"
        + @"|SiteClient\.(Status|Promote|Resume|SwitchOver|Rejoin)|RecoveryOptions\.Revision or PromotionOptions\.Revision"
        + @"|PromotionOptions\.(OtherSiteIsStopped|AcceptInconsistentCut|AcceptLossOfShards))\b")]
    private static partial Regex Method();
}
