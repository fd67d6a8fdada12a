using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>Reads and shows the members of a group.</summary>
internal static class GroupHealth
{
    public const string Healthy = "healthy";

    // The node answers at once for a member that was silent before, and asks it again in the background.
    private static readonly TimeSpan SecondLook = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the response of the route <c>members</c>, with the additional field <c>health</c>.</summary>
    public static async Task<JsonNode> Read(Invocation call, Target group)
    {
        var view = await call.Api.Get(group.Route("members"));
        if (view.Items("members").Exists(static member => !member.Is("answers")))
        {
            await Task.Delay(SecondLook, call.Cancellation);
            view = await call.Api.Get(group.Route("members"));
        }

        var isAvailable = IsAtStandby(view)
            ? view.Items("members").Exists(static member => member.Is("answers") && member["said"].Is("healthy"))
            : view.Text("leader") is not null && !(view.Number("may_fail") < 0) && SiteNoteOf(view) is null;
        view["health"] = !isAvailable ? "unavailable"
            : view.Items("members").TrueForAll(static member => StateOf(member) is null) ? Healthy
            : "degraded";
        return view;
    }

    /// <summary>Returns true if a group or region follows the other site, and so has no leader at this one.</summary>
    public static bool IsAtStandby(JsonNode view) => view["site"].Text("role") == "standby";

    /// <summary>Explains the role of the site of a group or region; null at the primary, and without sites.</summary>
    public static string? SiteNoteOf(JsonNode view) => view["site"].Text("detail");

    /// <summary>Says briefly why a member is not in full service; null if it is.</summary>
    public static string? ProblemOf(JsonNode member) =>
        !member.Is("answers") ? "does not answer"
        : !member["said"].Is("healthy") ? FaultOf(member["said"])
        : member.Text("becomes") is { } kind ? $"becomes {kind}"
        : member["said"].Number("missing_events") is > 0 and var missing ? $"is fetching {missing} events"
        : null;

    /// <summary>Says briefly what is wrong with a member, including a warning; null if nothing is.</summary>
    public static string? StateOf(JsonNode member) => ProblemOf(member) ?? (WarningOf(member["said"]) is null ? null : "has a warning");

    /// <summary>Names the fault of a replica that is not healthy.</summary>
    public static string FaultOf(JsonNode? replica) =>
        replica.Text("fault_kind") ?? (replica.Text("fault") is null ? "is starting" : "has a fault");

    /// <summary>Returns the full text of a replica's fault or warning; null if it has neither.</summary>
    public static string? DetailOf(JsonNode? replica) =>
        (replica.Text("fault") ?? WarningOf(replica)) is { } detail ? Remedies.InCommands(detail) : null;

    /// <summary>Returns the faults that keep a group without known members from starting; null if there are none.</summary>
    public static string? ObstacleOf(JsonNode view) => view.Text("detail") is { } detail ? Remedies.InCommands(detail) : null;

    /// <summary>Returns true if the group's timers and effects wait for the operator.</summary>
    public static bool IsSuspended(JsonNode view) =>
        view.Items("members").Exists(static member => member.Is("answers") && member["said"].Is("suspended"));

    public static void Print(Printer printer, JsonNode view)
    {
        var mayFail = view.Number("may_fail");
        var state = SiteNoteOf(view)
            ?? $"Leader: {view.Text("leader") ?? "none"}. Term: {view.Number("term")}. Commit index: {view.Number("commit")}. "
            + (mayFail < 0 ? "It has no healthy majority." : $"Members that may fail: {mayFail}.");
        printer.Line($"Group {view.Text("group")} is {view.Text("health")}. {state}");
        if (ObstacleOf(view) is { } obstacle)
            printer.Line(obstacle);
        if (IsSuspended(view))
            printer.Line("Timers and effects are suspended until smr resume.");
        if (view.Items("members").Find(member => member.Text("name") == view.Text("leader"))?["said"] is { } leader
            && leader.Text("leader_zone") is { } leaderZone)
            printer.Line(leader.Text("leader_zone_warning") ?? $"Leaders prefer the zone {leaderZone}.");
        var hasZones = view.Items("members").Exists(static member => member["said"].Text("zone") is not null);
        printer.Table(
            ["Member", "Address", .. Zone("Zone"), "Kind", "Role", "Applied", "Behind", "Log", "Snapshot", "State"],
            view.Items("members").Select(object?[] (member) =>
            [
                member.Text("name"), member.Text("address"), .. Zone(member["said"].Text("zone")), member.Text("kind"),
                member.Is("answers") ? member["said"].Text("role") : null,
                member["said"].Number("applied"), member.Number("behind"),
                member["said"].Number("log_bytes") is { } log ? Printer.Size(log) : null,
                member["said"].Number("snapshot_index"), StateOf(member) is { } problem ? Cell.Bad(problem) : Cell.Good("ok"),
            ]));

        // These texts are too long for a cell.
        foreach (var member in view.Items("members"))
        {
            if (member.Is("answers") && DetailOf(member["said"]) is { } detail)
                printer.Line($"{member.Text("name")}: {detail}");
        }

        T[] Zone<T>(T cell) => hasZones ? [cell] : [];
    }

    // Version 1.0.0 reports only the failure of a snapshot.
    private static string? WarningOf(JsonNode? replica) => replica.Text("warning") ?? replica.Text("snapshot_fault");
}
