using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands <c>aggregate</c> and <c>events</c>, which show the application's data.</summary>
internal static class DataCommands
{
    public static Command Aggregate(Verbs verbs)
    {
        var (region, id) = (Parameters.Region(), Parameters.Name("id", "The aggregate's id."));
        return verbs.Create("aggregate", "Show the state and the timers of one aggregate.", [region, id], async call =>
        {
            var view = await call.Api.Get(Target.Region(call.Get(region)).Route("aggregate", ("id", call.Get(id))));
            if (!view.Is("exists"))
                throw new CommandException(
                    ExitCode.Refused,
                    $"{call.Get(region)} has no aggregate {call.Get(id)}: it has no events yet, or it has ended. Ids are case-sensitive.");
            call.Printer.Result(view, () => Print(call.Printer, view));
        });
    }

    public static Command Events(Verbs verbs)
    {
        var name = Parameters.Target();
        var last = Parameters.Count("--last", "count", "Start with this many of the latest events; for a region, of each shard.");
        var after = Parameters.Text("--after", "position", "Start after this position; for a region, a list such as 1:20,2:35.");
        var id = Parameters.Text("--id", "id", "Show only the events of this aggregate.");
        var follow = new Option<bool>("--follow", "-f") { Description = "Keep printing new events until interrupted." };
        return verbs.Create("events", "Print the events of a group or region, one per line.", [name, last, after, id, follow], async call =>
        {
            if (call.Get(last) is not null && call.Get(after) is not null)
                throw new CommandException(ExitCode.Usage, "Pass either --last or --after.");
            var target = await Target.Find(call.Api, call.Get(name));
            if (call.Get(id) is not null && !target.IsRegion)
                throw new CommandException(ExitCode.Usage, $"--id selects an aggregate of a region, but {target.Name} is a group.");
            var route = target.Route(
                "events", ("last", call.Get(last)), ("after", call.Get(after)), ("id", call.Get(id)), ("follow", call.Get(follow)));
            try
            {
                await foreach (var line in call.Api.GetLines(route, isEndless: call.Get(follow)))
                    call.Printer.Line(call.Printer.IsJson ? Printer.Compact(line) : Describe(line));
            }
            catch (OperationCanceledException) when (call.Get(follow))
            {
                // An interruption is the normal end.
            }
        });
    }

    private static string Describe(JsonNode line)
    {
        var source = line.Number("shard") is { } shard
            ? $"{shard}:{line.Number("position")}  {line.Text("aggregate")} #{line.Number("sequence")}"
            : $"{line.Number("position")}";
        var type = line.Text("type") ?? "";
        var shortType = type.Contains('[', StringComparison.Ordinal) ? type : type[(type.LastIndexOfAny(['.', '+']) + 1)..];
        return $"{(DateTimeOffset)line["at"]!:yyyy-MM-dd HH:mm:ss.fff'Z'}  {source}  {shortType} {Printer.Compact(line["event"])}";
    }

    private static void Print(Printer printer, JsonNode view)
    {
        printer.Table(
            ["Id", "Shard", "Slice", "Last event", "Pending effects", "State type"],
            [
                [
                    view.Text("id") + (view.Is("importing") ? " (being imported)" : ""), view.Number("shard"), view.Number("slice"),
                    view.Number("sequence"), view.Number("pending_effects"), view.Text("type"),
                ],
            ]);
        if (view.Items("timers") is { Count: > 0 } timers)
        {
            printer.Table(
                ["Timer", "Due in", "Interval"],
                timers.Select(static timer => new object?[]
                {
                    timer.Text("key"), TimeSpan.FromMilliseconds(timer.Number("due_in_ms") ?? 0),
                    timer.Number("interval_ms") is > 0 and var interval ? TimeSpan.FromMilliseconds(interval) : null,
                }));
        }

        printer.Json(view["state"]);
    }
}
