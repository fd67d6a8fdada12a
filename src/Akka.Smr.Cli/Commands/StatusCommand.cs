using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>The command <c>status</c>.</summary>
internal static class StatusCommand
{
    private const int MaxDetails = 10;

    public static Command Define(Verbs verbs)
    {
        var name = new Argument<string?>("name") { Description = "A group or region; all if omitted.", Arity = ArgumentArity.ZeroOrOne };
        var wait = Parameters.Flag("--wait", "Wait until everything is healthy, also for a node that is still starting.");
        const string Description = "Show the health of groups, regions and projections. Exits with 6 unless all are healthy.";
        return verbs.Create("status", Description, [name, wait], async call =>
        {
            var given = call.Get(name);
            var state = call.Get(wait)
                ? await call.Printer.WithProgress("Waiting until healthy", _ => call.Poll(() => Read(call, given), IsHealthy))
                : await Read(call, given);
            var (views, projections) = state;
            call.Result = IsHealthy(state) ? ExitCode.Success : ExitCode.Unhealthy;
            if (given is not null)
                call.Printer.Result(views[0].View, () => PrintOne(call.Printer, views[0]));
            else
                call.Printer.Result(
                    new { Groups = ViewsOf(views, false), Regions = ViewsOf(views, true), Projections = projections },
                    () => PrintAll(call.Printer, state));
            if (call.Printer.IsJson)
                return;
            foreach (var note in views.SelectMany(report => FollowNotes(report.View, isBrief: given is null)))
                call.Printer.Line(note);
            foreach (var note in UpgradeNotes.Of(Array.ConvertAll(views, static report => report.View)))
                call.Printer.Line(note);
            Array.ForEach(views, report => Origins.Print(call.Printer, report.Target, report.View));
        });
    }

    /// <summary>Describes the slots, spares and moves of a group or region: briefly in one line after its name, or else in full.</summary>
    internal static IEnumerable<string> FollowNotes(JsonNode view, bool isBrief)
    {
        var notes = view["following"].Texts("notes");
        var brief = notes.Take(1).Concat(notes.Skip(1 + view["following"].Items("slots").Count));
        return isBrief && notes.Count > 0 ? [$"{view.Text("region") ?? view.Text("group")}: {string.Join(' ', brief)}"] : notes;
    }

    private static bool IsHealthy(State state) => Array.TrueForAll(state.Reports, static report => report.Health == GroupHealth.Healthy)
        && !state.Projections.Exists(static projection => projection.Is("degraded"));

    private static IEnumerable<JsonNode> ViewsOf(Report[] reports, bool areRegions) =>
        reports.Where(report => report.Target.IsRegion == areRegions).Select(static report => report.View);

    private static async Task<State> Read(Invocation call, string? name)
    {
        var targets = name is null ? await Target.All(call.Api) : [await Target.Find(call.Api, name)];
        var reports = targets.Count == 0
            ? throw new CommandException(ExitCode.Unavailable, "The node has not started any group yet.")
            : await Task.WhenAll(targets.Select(async target =>
                new Report(target, target.IsRegion ? await ReadRegion(call, target) : await GroupHealth.Read(call, target))));
        return new State(reports, name is null ? (await call.Api.GetIfServed("projections")).Items("projections") : []);
    }

    private static async Task<JsonNode> ReadRegion(Invocation call, Target region)
    {
        try
        {
            return await GroupHealth.ReadTwiceIfSilent(
                call, region.Route("shards"), static view => view.Items("shards").SelectMany(static shard => shard.Items("members")));
        }
        catch (CommandException failure) when (failure.Code == ExitCode.Unavailable)
        {
            // No replica of the coordinator group can supply a plan. The other groups and regions are still shown.
            return new JsonObject { ["region"] = region.Name, ["health"] = "unavailable", ["detail"] = failure.Message };
        }
    }

    private static void PrintAll(Printer printer, State state)
    {
        var (reports, projections) = state;
        printer.Table(
            ["Name", "Type", "Health", "Leader", "Nodes", "Shards", "Problems"],
            reports.Select(static report => report.Target.IsRegion ? RegionRow(report) : GroupRow(report))
                .Concat(projections.Select(ProjectionRow)));
        if (reports.Select(static report => GroupHealth.SiteNoteOf(report.View)).OfType<string>().FirstOrDefault() is { } site)
            printer.Line($"{site} For both sites and the lag, see: smr site status");
    }

    private static object?[] GroupRow(Report report)
    {
        var members = GroupHealth.NodesOf(report.View);
        return
        [
            report.Target.Name, "group", Cell.OfHealth(report.Health), report.View.Text("leader"), Answering(members), null,
            (object?)GroupHealth.ObstacleOf(report.View) ?? GroupHealth.ProblemsOf(report.View)
                .Concat(GroupHealth.IsSuspended(report.View) ? ["timers and effects are suspended"] : [])
                .Concat(GroupHealth.WorkLossOf(report.View) is null ? [] : ["a timer or an effect's result was lost"]),
        ];
    }

    private static object?[] ProjectionRow(JsonNode projection) =>
    [
        projection.Text("name"), ProjectionCommands.KindOf(projection),
        Cell.OfHealth(projection.Is("degraded") ? "degraded" : GroupHealth.Healthy), null, null, null,
        ProjectionCommands.NoteOf(projection),
    ];

    private static object?[] RegionRow(Report report)
    {
        var (nodes, shards) = (report.View.Items("nodes"), report.View.Items("shards"));
        var replicas = shards.SelectMany(static shard => shard.Items("members")).ToList();
        var unhealthy = shards.Select(static shard => shard.Text("health")!).Where(static health => health != GroupHealth.Healthy);
        var differences = shards.SelectMany(static shard => shard.Items("members").Select(replica => DifferenceOf(shard, replica)))
            .OfType<JsonNode>();
        var problems = nodes.Where(node => !node.Is("answers") && report.Health != GroupHealth.Healthy)
            .Select(node => $"{node.Text("name")}: {AbsenceOf(report.View, node).Text}")
            .Concat(shards.SelectMany(static shard => shard.Items("members").Where(replica => !IsMoving(shard, replica)))
                .Where(static replica => replica.Text("fault_kind") is not null)
                .Select(static replica => $"{replica.Text("name")}: {replica.Text("fault_kind")}"))
            .Concat(shards.SelectMany(static shard => shard.Items("problems"))
                .Where(static problem =>
                    problem.Text("kind") is "cut_off" or "catching_up" or "replaying" or "broken_link" or "repairing" or "storage")
                .Concat(differences)
                .Select(static problem => $"{problem.Text("member")}: {problem.Text("state")}")).Distinct()
            .Concat(unhealthy.CountBy(static health => health).Select(static count => $"{count.Value} of its groups {count.Key}"))
            .Concat(replicas.Sum(static replica => replica.Number("set_aside")) is > 0 and var count
                ? [$"timers and effect results set aside: {count}"]
                : [])
            .Concat(replicas.Exists(static replica => replica.Text("scheduled_work_loss") is not null)
                ? ["a timer or an effect's result was lost"]
                : [])
            .Concat(CurrentPlanOf(report.View).Is("recovering") ? ["a recovery has not finished"] : [])
            .Concat(CurrentPlanOf(report.View).Is("suspended") ? ["timers and effects are suspended"] : []);
        return
        [
            report.Target.Name, "region", Cell.OfHealth(report.Health), null, Answering(nodes),
            shards.Count(static shard => shard.Number("slices") > 0), (object?)report.View.Text("detail") ?? problems,
        ];
    }

    /// <summary>
    /// Returns null while the coordinator group has no majority, because a restarted node then has the plan of its snapshot. Also returns
    /// null at a standby, whose plan describes what the other site is doing.
    /// </summary>
    private static JsonNode? CurrentPlanOf(JsonNode region) => GroupHealth.SiteNoteOf(region) is not null
        || region.Items("shards").Exists(static shard => shard.Number("number") == 0 && shard.Text("health") == "unavailable")
            ? null
            : region["plan"];

    private static Cell AbsenceOf(JsonNode region, JsonNode node) =>
        region.Items("shards").Select(shard => GroupHealth.ProblemOf(shard, node)).FirstOrDefault(static one => one.Is("is_progress"))
            is { } expected ? Cell.Doubtful(expected.Text("state")!) : Cell.Bad("does not answer");

    private static string? Answering(List<JsonNode> nodes) =>
        nodes.Count == 0 ? null : $"{nodes.Count(static node => node.Is("answers"))} of {nodes.Count}";

    private static void PrintOne(Printer printer, Report report)
    {
        var view = report.View;
        if (!report.Target.IsRegion)
        {
            GroupHealth.Print(printer, view);
            return;
        }

        printer.Line(
            $"Region {report.Target.Name} is {report.Health}. {view.Text("detail") ?? RegionCommands.Activity(CurrentPlanOf(view))}"
                .Trim());
        if (GroupHealth.SiteNoteOf(view) is { } site)
            printer.Line(site);
        if (view["plan"] is null)
            return;
        if (view.Number("may_fail") is >= 0 and var mayFail && GroupHealth.SiteNoteOf(view) is null)
            printer.Line($"Nodes that may fail: {mayFail}.");
        printer.Table(
            ["Node", "Address", "Zone", "Replicas", "Leaders", "State"],
            view.Items("nodes").Select(node => new object?[]
            {
                node.Text("name"), node.Text("address"), node.Text("zone"), node.Number("replicas"), node.Number("leaders"),
                !node.Is("answers") ? AbsenceOf(view, node) : node.Is("dismissed") ? Cell.Doubtful("draining") : Cell.Good("ok"),
            }));
        printer.Line("");
        printer.Table(
            ["Shard", "Health", "Leader", "Members", "Commit", "Slices", "Aggregates", "Size", "Commands/s"],
            view.Items("shards").Select(static shard => new object?[]
            {
                shard.Number("number") is > 0 and var number ? number : "0 (plan)", Cell.OfHealth(shard.Text("health")!),
                shard.Text("leader"), shard.Items("members").Select(replica => DescribeReplica(shard, replica)),
                shard.Number("commit"), shard.Number("slices"),
                shard["load"].Number("aggregates"), shard["load"].Number("bytes") is { } bytes ? Printer.Size(bytes) : null,
                shard["load"].Number("commands"),
            }));
        PrintDetails(printer, view.Items("shards"));
        var replicas = view.Items("shards").SelectMany(static shard => shard.Items("members"));
        ScrubCommand.PrintCounts(printer, replicas.Select(static replica => (replica.Text("name"), replica["storage"])));
    }

    /// <summary>Prints each distinct fault or warning once. A moving replica is not a member for a while, which is no fault.</summary>
    private static void PrintDetails(Printer printer, List<JsonNode> shards)
    {
        var details = (
            from shard in shards
            from replica in shard.Items("members")
            let detail = GroupHealth.DetailOf(replica) ?? DifferenceOf(shard, replica).Text("detail")
            where !IsMoving(shard, replica) && detail is not null
            group $"{shard.Text("group")} on {replica.Text("name")}" by detail).ToList();
        foreach (var same in details.Take(MaxDetails))
            printer.Line($"{same.First()}{(same.Count() > 1 ? $" and {same.Count() - 1} more" : "")}: {same.Key}");
        if (details.Count > MaxDetails)
            printer.Line($"{details.Count - MaxDetails} more faults and warnings are not shown. --json has all of them.");
    }

    /// <summary>Returns true for a replica that joins or leaves, unless another fault keeps it from doing so.</summary>
    private static bool IsMoving(JsonNode shard, JsonNode replica) =>
        (replica.Text("name") == shard.Text("joining") || replica.Text("name") == shard.Text("leaving"))
        && replica.Text("fault_kind") is null or nameof(ReplicaFault.NotAMember);

    private static string DescribeReplica(JsonNode shard, JsonNode replica) => replica.Text("name") + (
        IsMoving(shard, replica) ? replica.Text("name") == shard.Text("joining") ? " (joining)" : " (leaving)"
        : !replica.Is("answers") ? " (down)"
        : !replica.Is("healthy") ? $" ({GroupHealth.FaultOf(replica)})"
        : GroupHealth.ProblemOf(shard, replica) is { } problem && problem.Text("kind") != "warning" ? $" ({problem.Text("state")})"
        : replica.Text("warning") is null && DifferenceOf(shard, replica) is null ? "" : " (warning)");

    /// <summary>Returns a warning that only a comparison with other members shows, such as another culture; null for none.</summary>
    private static JsonNode? DifferenceOf(JsonNode shard, JsonNode replica) =>
        replica.Text("warning") is null && GroupHealth.ProblemOf(shard, replica) is { } problem && problem.Text("kind") == "warning"
            ? problem
            : null;

    private sealed record State(Report[] Reports, List<JsonNode> Projections);

    private sealed record Report(Target Target, JsonNode View)
    {
        public string Health => View.Text("health") ?? "unavailable";
    }
}
