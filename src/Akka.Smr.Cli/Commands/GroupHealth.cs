using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;
using Akka.Smr.Hosting.Dashboard;

namespace Akka.Smr.Cli.Commands;

/// <summary>Reads and shows the members of a group.</summary>
internal static class GroupHealth
{
    public const string Healthy = "healthy";

    // The node answers at once for a member that was silent before, and asks it again in the background.
    private static readonly TimeSpan SecondLook = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the response of the route <c>members</c>, which includes the verdict.</summary>
    public static async Task<JsonNode> Read(Invocation call, Target group)
    {
        var view = await ReadTwiceIfSilent(call, group.Route("members"), NodesOf);
        return view["health"] is not null ? view : throw new CommandException(
            ExitCode.Refused, "The node runs a version before 1.2.0, which reports no verdict. Use the tool of the node's version.");
    }

    /// <summary>Reads a route, and reads it again if one of the replicas in the response does not answer.</summary>
    public static async Task<JsonNode> ReadTwiceIfSilent(Invocation call, string route, Func<JsonNode, IEnumerable<JsonNode>> replicasOf)
    {
        var view = await call.Api.Get(route);
        if (replicasOf(view).All(static replica => replica.Is("answers")))
            return view;
        await Task.Delay(SecondLook, call.Cancellation);
        return await call.Api.Get(route);
    }

    /// <summary>Returns the members of a group or, while none is known, the nodes of its member list.</summary>
    public static List<JsonNode> NodesOf(JsonNode view) => [.. view.Items("members"), .. view.Items("listed")];

    /// <summary>Explains the role of the site of a group or region; null at the primary, and without sites.</summary>
    public static string? SiteNoteOf(JsonNode view) => view["site"].Text("detail");

    /// <summary>Returns the problem that the verdict on a group or shard names for a member; null if there is none.</summary>
    public static JsonNode? ProblemOf(JsonNode view, JsonNode member) =>
        view.Items("problems").Find(problem => problem.Text("member") == member.Text("name"));

    /// <summary>Lists the problems of a group or shard briefly.</summary>
    public static IEnumerable<string> ProblemsOf(JsonNode view) => view.Items("problems").Select(static problem =>
        problem.Text("member") is { } member ? $"{member}: {problem.Text("state")}" : problem.Text("state")!);

    /// <summary>Names the fault of a replica that is not healthy.</summary>
    public static string FaultOf(JsonNode? replica) =>
        replica.Text("fault_kind") ?? (replica.Text("fault") is null ? "is starting" : "has a fault");

    /// <summary>Returns the full text of a replica's fault or warning; null if it has neither.</summary>
    public static string? DetailOf(JsonNode? replica) =>
        (replica.Text("fault") ?? replica.Text("warning")) is { } detail ? Remedies.InCommands(detail) : null;

    /// <summary>Returns the faults that keep a group without known members from starting; null if there are none.</summary>
    public static string? ObstacleOf(JsonNode view) => view.Text("detail") is { } detail ? Remedies.InCommands(detail) : null;

    /// <summary>Returns true if the group's timers and effects wait for the operator.</summary>
    public static bool IsSuspended(JsonNode view) =>
        view.Items("members").Exists(static member => member.Is("answers") && member["said"].Is("suspended"));

    /// <summary>Describes a timer or an effect's result that was lost to an exception; null if no member reports one.</summary>
    public static string? WorkLossOf(JsonNode view) =>
        view.Items("members").Select(static member => member["said"].Text("scheduled_work_loss")).OfType<string>().FirstOrDefault();

    public static void Print(Printer printer, JsonNode view)
    {
        var mayFail = view.Number("may_fail");
        var state = SiteNoteOf(view)
            ?? $"Leader: {view.Text("leader") ?? "none"}. Term: {view.Number("term")}. Commit index: {view.Number("commit")}. "
            + (mayFail < 0 ? view.Text("summary") : $"Members that may fail: {mayFail}.");
        printer.Line($"Group {view.Text("group")} is {view.Text("health")}. {state}");
        if (ObstacleOf(view) is { } obstacle)
            printer.Line(obstacle);
        else if (mayFail < 0 && SiteNoteOf(view) is null && view.Text("advice") is { Length: > 0 } advice)
            printer.Line(advice);
        if (IsSuspended(view))
            printer.Line("Timers and effects are suspended until smr resume.");
        if (WorkLossOf(view) is { } loss)
            printer.Line(loss);
        if (view.Items("members").Find(member => member.Text("name") == view.Text("leader"))?["said"] is { } leader
            && leader.Text("leader_zone") is { } leaderZone)
        {
            var zone = leaderZone == "auto" && leader.Text("zone") != leaderZone ? "that sends most commands" : leaderZone;
            printer.Line(leader.Text("leader_zone_warning") ?? $"Leaders prefer the zone {zone}.");
        }

        if (view.Number("commit_quorum") is > 0 and var quorum)
            printer.Line($"A write needs {quorum} voters, and an election {view.Number("election_quorum")}.");
        var hasZones = view.Items("members").Exists(static member => member["said"].Text("zone") is not null);
        printer.Table(
            ["Member", "Address", .. Zone("Zone"), "Kind", "Role", "Applied", "Behind", "Log", "Snapshot", "State"],
            NodesOf(view).Select(object?[] (member) =>
            [
                member.Text("name"), member.Text("address"), .. Zone(member["said"].Text("zone")), member.Text("kind"),
                member.Is("answers") ? member["said"].Text("role") : null,
                member["said"].Number("applied"), member.Number("behind"),
                member["said"].Number("log_bytes") is { } log ? Printer.Size(log) : null,
                member["said"].Number("snapshot_index"),
                StateOf(member, ProblemOf(view, member)),
            ]));

        // These texts are too long for a cell.
        foreach (var member in view.Items("members"))
        {
            if (member.Is("answers") && (DetailOf(member["said"]) ?? ProblemOf(view, member).Text("detail")) is { } detail)
                printer.Line($"{member.Text("name")}: {detail}");
        }

        ScrubCommand.PrintCounts(printer, view.Items("members").Select(static one => (one.Text("name"), one["said"]?["storage"])));

        T[] Zone<T>(T cell) => hasZones ? [cell] : [];
    }

    private static Cell StateOf(JsonNode member, JsonNode? problem) =>
        problem.Text("state") is { } state ? problem.Is("is_progress") ? Cell.Doubtful(state) : Cell.Bad(state)
        : member.Text("becomes") is { } kind ? Cell.Doubtful($"becomes {kind}")
        : Cell.Good("ok");
}
