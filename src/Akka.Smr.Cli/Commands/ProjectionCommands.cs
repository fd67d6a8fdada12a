using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands for projections and subscribers.</summary>
internal static class ProjectionCommands
{
    // The routes have the same form as a group's.
    private static readonly Target Routes = Target.Group("projections");

    public static Command Define(Verbs verbs) => new("projection", "List and control projections and subscribers.")
    {
        List(verbs),
        Change(verbs, "pause", "Stop applying events on all nodes, until resume.", "is paused."),
        Change(verbs, "resume", "Continue after a pause.", "is no longer paused."),
        Rebuild(verbs),
        Skip(verbs),
        RetrySkipped(verbs),
    };

    public static string KindOf(JsonNode? projection) => projection.Is("is_subscriber") ? "subscriber" : "projection";

    /// <summary>Says briefly why a projection is not current, and names the command that helps; null if there is nothing to say.</summary>
    public static string? NoteOf(JsonNode projection) =>
        projection.Is("is_paused_by_operator") ? $"is paused until smr projection resume {projection.Text("name")}"
        : projection.Text("state") == "stopped" ? "has stopped, see smr projection list"
        : projection.Is("degraded") || projection.Text("problem") is not null
            ? string.Create(CultureInfo.InvariantCulture, $"lags by {(double?)projection["lag_seconds"]:0.0} s, see smr projection list")
        : null;

    private static Argument<string> Name() => Parameters.Name("name", "The name of the projection or subscriber.");

    private static Command List(Verbs verbs) =>
        verbs.Create("list", "Show the node's projections and subscribers. Exits with 6 if one is degraded.", [], static async call =>
        {
            var view = await call.Api.Get(Routes.Name);
            var all = view.Items("projections");
            call.Result = all.Exists(static one => one.Is("degraded")) ? ExitCode.Unhealthy : ExitCode.Success;
            call.Printer.Result(view, () => Print(call.Printer, all));
        });

    private static Command Change(Verbs verbs, string verb, string description, string outcome)
    {
        var name = Name();
        return verbs.Create(verb, description, [name], call => Post(call, call.Get(name), verb, _ => outcome));
    }

    private static Command Rebuild(Verbs verbs)
    {
        var name = Name();
        const string Description = "Empty the tables, and apply all events again. Needs confirmation.";
        return verbs.Create("rebuild", Description, [name], async call =>
        {
            await call.Confirm(
                $"This empties the tables of {call.Get(name)}, which are incomplete until it has caught up. "
                + "A subscriber gets all its events again.");
            await Post(call, call.Get(name), "rebuild", static _ => "was reset. For its progress, see: smr projection list");
        });
    }

    private static Command Skip(Verbs verbs)
    {
        var name = Name();
        var key = Parameters.Name("key", "The key of the failing event, which list shows.");
        return verbs.Create("skip", "Continue without the event that fails, and record it. Needs confirmation.", [name, key], async call =>
        {
            await call.Confirm($"{call.Get(name)} will get later events without {call.Get(key)}. A retry delivers that one out of order.");
            await Post(call, call.Get(name), "skip", Outcome, new { Key = call.Get(key) });

            string Outcome(JsonNode result) =>
                (result["projection"].Is("is_paused_by_operator") ? "skips the event when it resumes." : "has skipped the event.")
                + $" To apply it later, run: smr projection retry-skipped {call.Get(name)}";
        });
    }

    private static Command RetrySkipped(Verbs verbs)
    {
        var name = Name();
        return verbs.Create("retry-skipped", "Apply the skipped events. Exits with 6 if some fail again.", [name], async call =>
        {
            var view = await Post(call, call.Get(name), "retry-skipped", static result =>
                $"has applied skipped events: {result.Number("applied")}. Still skipped: {result["projection"].Number("skipped")}.");
            call.Result = view["projection"].Number("skipped") > 0 ? ExitCode.Unhealthy : ExitCode.Success;
        });
    }

    private static async Task<JsonNode> Post(Invocation call, string name, string verb, Func<JsonNode, string> outcome, object? body = null)
    {
        JsonNode view;
        try
        {
            view = await call.Api.Post(Routes, $"{Uri.EscapeDataString(name)}/{verb}", body);
        }
        catch (CommandException failure) when (failure.Code == ExitCode.Unknown)
        {
            var message = failure.Message.Replace("smr status", "smr projection list", StringComparison.Ordinal);
            throw new CommandException(failure.Code, message);
        }

        call.Printer.Result(view, () => call.Printer.Line($"The {KindOf(view["projection"])} {name} {outcome(view)}"));
        return view;
    }

    private static void Print(Printer printer, List<JsonNode> all)
    {
        if (all.Count == 0)
        {
            printer.Line("This node has started no projection or subscriber. Other nodes may have some.");
            return;
        }

        printer.Table(
            ["Name", "Type", "Version", "Source", "State", "Runner", "Lag", "Skipped"],
            all.Select(static one => new object?[]
            {
                one.Text("name"), KindOf(one), one.Is("is_subscriber") ? null : one.Number("version"), one.Text("source"), StateOf(one),
                one.Text("runner"), string.Create(CultureInfo.InvariantCulture, $"{(double?)one["lag_seconds"]:0.0} s"),
                one.Number("skipped"),
            }));
        foreach (var one in all)
        {
            var name = one.Text("name");
            if (one.Text("problem") is { } problem)
                printer.Line($"{name}: {problem}");
            if (one.Is("is_paused_by_operator"))
                printer.Line($"{name}: To continue, run: smr projection resume {name}");
        }
    }

    /// <summary>The node waits while another one is the runner, but the projection runs.</summary>
    private static Cell StateOf(JsonNode projection)
    {
        var state = projection.Text("state") == "waiting" && projection.Text("runner") is not null ? "running" : projection.Text("state")!;
        return projection.Is("degraded") ? Cell.Bad(state) : state == "running" ? Cell.Good(state) : Cell.Doubtful(state);
    }
}
