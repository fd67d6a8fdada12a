using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;
using Akka.Smr.Hosting.Dashboard;

namespace Akka.Smr.Cli.Commands;

/// <summary>Shows the plans and reports of disaster recovery.</summary>
internal static class RecoveryTables
{
    public static void PrintPlan(Printer printer, Target target, JsonNode plan)
    {
        if (target.IsRegion)
            PrintShards(printer, plan);
        else
            PrintSurvivors(printer, plan);

        // An empty replica only reports that it is not a member.
        foreach (var faulty in plan.Items("survivors").Where(static one => one.Text("fault") is not null && one.Text("state") != "empty"))
            printer.Line($"{faulty.Text("name")}: {Remedies.InCommands(faulty.Text("fault")!)}");
        foreach (var warning in plan.Texts("warnings"))
            printer.Line($"Warning: {warning}");
        printer.Line(
            !plan.Is("needs_recovery") ? $"The {target} needs no recovery."
            : plan.Text("obstacle") is not null ? $"The {target} cannot be recovered as it is."
            : target.IsRegion ? $"The {target} needs a recovery."
            : $"A recovery continues from the log of {plan.Text("source")}, up to index {plan.Number("last_index")}, with the members "
                + $"{string.Join(", ", plan.Texts("members"))}.");
        if (plan.Text("obstacle") is { } obstacle)
            printer.Line(obstacle);
    }

    public static void PrintReport(Printer printer, Target target, JsonNode report)
    {
        if (target.IsRegion)
        {
            var shards = report.Items("shards").Select(static shard => new object?[]
            {
                shard.Number("shard"), OutcomeOf(shard), shard.Text("outcome") == "recovered" ? shard.Number("recovered_index") : null,
                shard.Text("outcome") == "recovered" ? shard.Number("recovered_term") : null, shard.Texts("members"), shard.Text("detail"),
            });
            var plan = report["coordinator"];
            var outcome = Cell.Good(plan is null ? "intact" : "recovered");
            object?[] coordinator =
                ["0 (plan)", outcome, plan.Number("recovered_index"), plan.Number("recovered_term"), NamesOf(plan, "members"), null];
            printer.Table(["Shard", "Outcome", "Recovered up to index", "Term", "Members", "Detail"], shards.Prepend(coordinator));
            foreach (var doubts in report.Items("slices_in_doubt").GroupBy(static slice => (slice.Number("shard"), slice.Text("doubt"))))
            {
                printer.Line(
                    $"Warning: shard {doubts.Key.Item1} has {doubts.Count()} slices in doubt ({doubts.Key.Item2}): "
                    + string.Join(", ", doubts.Select(static slice => slice.Number("slice"))));
            }

            foreach (var other in report.Texts("uncompared_regions"))
                printer.Line($"Warning: the region {other} has not answered, so a transaction with it may be only partly applied.");
        }
        else
        {
            printer.Line(
                $"Recovered the {target} up to index {report.Number("recovered_index")} of term {report.Number("recovered_term")}. Its log "
                + $"continues at {report.Number("first_index")}, with the members {string.Join(", ", NamesOf(report, "members"))}.");
        }

        printer.Line($"Pending timers and effects are suspended until: smr resume {target.Name}");
    }

    /// <summary>Returns true if a region's report names a shard or a slice that the recovery could not restore.</summary>
    public static bool HasLosses(JsonNode report) =>
        report.Items("slices_in_doubt").Count > 0 || report.Items("shards").Exists(static shard => shard.Text("outcome") == "lost");

    private static Cell OutcomeOf(JsonNode shard) =>
        shard.Text("outcome") is not "lost" and { } outcome ? Cell.Good(outcome) : Cell.Bad("lost");

    private static IEnumerable<string> NamesOf(JsonNode? parent, string field) =>
        parent.Items(field).Select(static member => member.Text("name")!);

    private static void PrintSurvivors(Printer printer, JsonNode plan) => printer.Table(
        ["Member", "Address", "State", "Last term", "Last index", "Commit", "Missing events"],
        plan.Items("survivors")
            .Select(static survivor => new object?[]
            {
                survivor.Text("name") + (survivor.Is("is_witness") ? " (witness)" : ""), survivor.Text("address"), survivor.Text("state"),
                survivor.Number("last_term"), survivor.Number("last_index"), survivor.Number("commit_index"),
                survivor.Number("missing_events"),
            })
            .Concat(plan.Items("missing").ExceptBy(NamesOf(plan, "survivors"), static member => member.Text("name")).Select(static member =>
                new object?[] { member.Text("name"), member.Text("address"), Cell.Bad("missing"), null, null, null, null })));

    private static void PrintShards(Printer printer, JsonNode region) => printer.Table(
        ["Shard", "State", "Best log", "Last index", "Last entry", "Missing", "New members"],
        region.Items("shards").Select(static shard => Row($"{shard.Number("shard")}", shard["plan"]))
            .Prepend(Row("0 (plan)", region["coordinator"])));

    private static object?[] Row(string shard, JsonNode? plan)
    {
        var state = !plan.Is("needs_recovery") ? Cell.Good("has its majority")
            : plan.Text("obstacle") is { } obstacle ? Cell.Bad(obstacle)
            : Cell.Doubtful(plan.Is("may_lose_commands") ? "recoverable; may lose commands" : "recoverable");
        return
        [
            shard, state, plan.Text("source"), plan.Number("last_index"), (DateTimeOffset?)plan?["last_entry_at"], NamesOf(plan, "missing"),
            plan.Is("needs_recovery") ? plan.Texts("members") : null,
        ];
    }
}
