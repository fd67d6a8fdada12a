using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>The command <c>journal</c>.</summary>
internal static class JournalCommand
{
    public static Command Define(Verbs verbs)
    {
        var id = Parameters.Name("id", "The persistence id.");
        var group = Parameters.Text("--group", "name", "The journal's name. By default, journal.");
        var from = Parameters.Count("--from", "number", "The first sequence number.");
        var to = Parameters.Count("--to", "number", "The last sequence number.");
        const string Description = "Print the snapshots and the events of a persistent actor, one per line.";
        return verbs.Create("journal", Description, [id, group, from, to], async call =>
        {
            var (journal, first, last) = (Target.Group(call.Get(group) ?? "journal"), call.Get(from) ?? 0, call.Get(to) ?? long.MaxValue);
            if (first > last)
                throw new CommandException(ExitCode.Usage, $"--from must not be greater than --to, but was {first}.");
            var stream = await Page(ofSnapshots: true, 0);
            var (highest, deleted) = (stream.Number("highest") ?? 0, stream.Number("deleted_to"));
            if (highest == 0 && stream.Items("items").Count == 0)
            {
                throw new CommandException(
                    ExitCode.Refused, $"The {journal} has no events or snapshots of {call.Get(id)}. Ids are case-sensitive.");
            }

            if (!call.Printer.IsJson)
                call.Printer.Line($"The highest number is {highest}.{(deleted > 0 ? $" The events up to {deleted} are deleted." : "")}");
            await Print(ofSnapshots: true, last);
            await Print(ofSnapshots: false, Math.Min(last, highest));

            Task<JsonNode> Page(bool ofSnapshots, long start) =>
                call.Api.Get(journal.Route("journal", ("id", call.Get(id)), ("snapshots", ofSnapshots), ("from", start)));

            async Task Print(bool ofSnapshots, long end)
            {
                for (long? next = first; next <= end;)
                {
                    var page = await Page(ofSnapshots, next.Value);
                    foreach (var item in page.Items("items").Where(item => item.Number("sequence") <= end))
                        call.Printer.Line(call.Printer.IsJson ? Printer.Compact(item) : Describe(item));
                    next = page.Number("next");
                }
            }
        });
    }

    private static string Describe(JsonNode item)
    {
        string?[] columns =
        [
            $"{item.Text("kind")} #{item.Number("sequence")}",
            $"{((DateTimeOffset?)item["at"])?.UtcDateTime:yyyy-MM-dd HH:mm:ss.fff'Z'}",
            item.Number("offset") is { } offset ? $"offset {offset}" : null,
            item.Texts("tags") is [_, ..] tags ? $"[{string.Join(", ", tags)}]" : null,
            item.Text("type") ?? $"serializer {item.Number("serializer")} {item.Text("manifest")}".TrimEnd(),
            item["value"] is { } value ? Printer.Compact(value)
                : item.Text("text") ?? item.Text("base64") ?? $"({Printer.Size(item.Number("bytes") ?? 0)}, not shown)",
        ];
        return string.Join("  ", columns.Where(static column => !string.IsNullOrEmpty(column)));
    }
}
