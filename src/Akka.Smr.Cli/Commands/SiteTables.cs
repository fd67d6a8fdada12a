using System.Globalization;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;
using Akka.Smr.Hosting.Dashboard;

namespace Akka.Smr.Cli.Commands;

/// <summary>Shows the state of the sites, and the plans and reports of promotions.</summary>
internal static class SiteTables
{
    private const int MaxGroups = 20;

    public static void PrintStatus(Printer printer, JsonNode view)
    {
        var groups = view.Items("groups");
        printer.Line(
            $"The sites are {view.Text("health")}. This node is at {view.Text("site")} ({RoleOf(view)}). "
            + $"Primary: {view.Text("primary")}.");
        if (groups.Count > 0)
            printer.Line($"Lag: {view.Number("lag_entries")} entries, {LagOf(view)}. Last consistent cut: {CutOf(view) ?? "none"}.");
        printer.Table(
            ["Site", "Node", "Address", "Role"],
            view.Items("nodes").Select(static node => new object?[]
            {
                node.Text("site"), node.Text("name"), node.Text("address"), RoleOf(node) switch
                {
                    null => Cell.Bad("does not answer"),
                    ("primary" or "standby") and var role => Cell.Good(role),
                    var role => Cell.Doubtful(role),
                },
            }));
        if (groups.Count > 0)
            PrintGroups(printer, groups);
        foreach (var problem in view.Texts("problems"))
            printer.Line($"Problem: {Remedies.InCommands(problem)}");
    }

    public static void PrintPlan(Printer printer, JsonNode plan)
    {
        printer.Line($"The plan to promote site {plan.Text("site")}. Last consistent cut: {CutOf(plan) ?? "none"}.");
        PrintPositions(printer, plan);
        printer.Line(plan.Is("is_other_site_reachable") ? "The other site answers." : "The other site does not answer.");
        if (TimeSpan.TryParse(plan.Text("lease_wait"), CultureInfo.InvariantCulture, out var wait))
            printer.Line($"Without --other-site-is-stopped, the promotion waits {Math.Ceiling(wait.TotalSeconds)} s for its lease to end.");
        foreach (var warning in plan.Texts("warnings"))
            printer.Line($"Warning: {Remedies.InCommands(warning)}");
    }

    public static void PrintReport(Printer printer, JsonNode report)
    {
        printer.Line($"Site {report.Text("site")} is the primary. {LossOf(report)}");
        PrintPositions(printer, report);
        if (!KeepsEverything(report))
            printer.Line("Pending timers and effects are suspended until: smr site resume");
    }

    /// <summary>States which commands a promotion may lose, from its plan or its report.</summary>
    public static string LossOf(JsonNode promotion) =>
        KeepsEverything(promotion) ? "This site keeps all its commands."
        : IsConsistent(promotion) && CutOf(promotion) is { } time ? $"Commands that were acknowledged after {time} may be lost."
        : "There is no consistent cut. Each group loses the commands after its last kept index.";

    /// <summary>Returns true for a primary that only gives up its standby and its lease.</summary>
    private static bool KeepsEverything(JsonNode promotion) =>
        IsConsistent(promotion) && CutOf(promotion) is null && promotion.Items("groups").Count == 0;

    private static bool IsConsistent(JsonNode promotion) => promotion.Is("has_consistent_cut") || promotion.Is("is_consistent");

    private static void PrintGroups(Printer printer, List<JsonNode> groups)
    {
        var worst = groups.OrderByDescending(static group => (double?)group["lag_seconds"] ?? double.MaxValue).Take(MaxGroups).ToHashSet();
        printer.Line("");
        printer.Table(
            ["Group", "Primary", "Stored", "Applied", "Lag entries", "Lag", "Standby replicas"],
            groups.Where(worst.Contains).Select(static group => new object?[]
            {
                group.Text("group"), group.Number("primary_index"), group.Number("stored_index"), group.Number("applied_index"),
                group.Number("lag_entries"), group.Is("is_copying") ? Cell.Doubtful("copying a snapshot") : LagOf(group),
                group.Texts("replicas"),
            }));
        if (groups.Count > MaxGroups)
            printer.Line($"{groups.Count - MaxGroups} groups with less lag are not shown. --json has all of them.");
    }

    private static void PrintPositions(Printer printer, JsonNode promotion)
    {
        if (promotion.Items("groups") is { Count: > 0 } groups)
            printer.Table(
                ["Group", "Last kept index", "Known lost entries"],
                groups.Select(static group => new object?[]
                {
                    group.Text("group"), group.Number("index"), group.Number("known_lost_entries"),
                }));
    }

    private static string? RoleOf(JsonNode node) => node.Text("role")?.Replace('_', ' ');

    private static string LagOf(JsonNode node) =>
        (double?)node["lag_seconds"] is { } seconds ? string.Create(CultureInfo.InvariantCulture, $"{seconds:0.00} s") : "unknown time";

    // The format truncates, so the time is never later than the cut.
    private static string? CutOf(JsonNode node) =>
        ((DateTimeOffset?)node["cut_at"])?.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
