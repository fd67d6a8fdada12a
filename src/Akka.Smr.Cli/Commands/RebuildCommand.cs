using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>The command <c>region rebuild</c>. It prints each aggregate that is not unchanged, and then the counts.</summary>
internal static class RebuildCommand
{
    private const int PercentPerNote = 10;

    private static readonly string[] Successes = ["unchanged", "rebuilt", "would_change"];

    public static Command Define(Verbs verbs)
    {
        var region = Parameters.Region();
        var version = new Option<int>("--to-version")
        {
            Description = "The [StateMachineVersion] of the deployed class with the correct handlers; 1 if it has none.",
            HelpName = "number",
            Required = true,
        }.Within(1, int.MaxValue);
        var id = Parameters.Text("--aggregate", "id", "Only this aggregate. Shows both of its states.");
        var after = Parameters.Text("--after", "id", "Resume after this aggregate.");
        var write = Parameters.Flag("--write", "Replace the states. Without it, nothing changes. Needs confirmation.");
        var accept = Parameters.Flag("--accept-unverified", "Also rebuild aggregates whose events or start state cannot be verified.");
        const string Description = "Compute the states of aggregates again from their events. Exits with 6 if that fails for some.";
        return verbs.Create("rebuild", Description, [region, version, id, after, write, accept], async call =>
        {
            var target = Target.Region(call.Get(region));
            var request = new Request(call.Get(version), call.Get(write), call.Get(accept), call.Get(after), call.Get(id));
            if (request is { Id: not null, After: not null })
                throw new CommandException(ExitCode.Usage, "--aggregate and --after cannot be combined.");
            if (request.Write)
            {
                await call.Confirm(
                    "Each state that its events do not give will be replaced, and the readers of events will get an AggregateRebuilt.");
            }

            var counts = await Run(call, target, request);
            call.Result = counts.Keys.Except(Successes).Any() ? ExitCode.Unhealthy : ExitCode.Success;
            call.Printer.Line(call.Printer.IsJson ? Printer.Compact(new { Done = true, Counts = counts }) : Summarize(counts));
        });
    }

    private static async Task<SortedDictionary<string, long>> Run(Invocation call, Target target, Request request)
    {
        var counts = new SortedDictionary<string, long>(StringComparer.Ordinal);
        var (last, noted) = ((string?)null, 0L);
        try
        {
            await foreach (var line in await call.Api.PostForLines(target, "admin/rebuild", request))
            {
                if (line.Text("outcome") is not { } outcome)
                    return counts;
                counts[outcome] = counts.GetValueOrDefault(outcome) + 1;
                Print(call.Printer, line, outcome, isOnly: request.Id is not null);
                last = request.Id is null ? line.Text("id") : null;
                if (last is null || line.Number("percent") is not { } percent || percent < noted + PercentPerNote)
                    continue;
                noted = percent;
                call.Printer.Note($"{percent}%: {counts.Values.Sum()} aggregates, up to {last}");
            }

            throw new CommandException(ExitCode.Unavailable, "The node has ended its response early. Repeat the command.");
        }
        catch (Exception failure) when (failure is CommandException or OperationCanceledException && last is not null)
        {
            call.Printer.Note($"{Summarize(counts)} To resume, add: --after {last}");
            throw;
        }
    }

    private static void Print(Printer printer, JsonNode line, string outcome, bool isOnly)
    {
        if (outcome == "unchanged" && !isOnly)
            return;
        if (printer.IsJson)
        {
            printer.Line(Printer.Compact(line));
            return;
        }

        printer.Line($"{line.Text("id")}: {InWords(outcome)}. {line.Text("detail")}".TrimEnd());
        if (line.AsObject().ContainsKey("state_before"))
        {
            printer.Line($"Before: {Printer.Compact(line["state_before"])}");
            printer.Line($"After:  {Printer.Compact(line["state_after"])}");
        }
        else if (isOnly && outcome is "rebuilt" or "would_change")
        {
            printer.Line("The states are too large to be shown.");
        }
    }

    private static string InWords(string outcome) => outcome.Replace('_', ' ');

    private static string Summarize(SortedDictionary<string, long> counts) => counts.Count == 0
        ? "No aggregate was found."
        : $"Aggregates: {string.Join(", ", counts.Select(static count => $"{count.Value} {InWords(count.Key)}"))}."
            + (counts.ContainsKey("would_change") ? " Nothing was changed. To replace the states, add --write." : "");

    private sealed record Request(int Version, bool Write, bool AcceptUnverified, string? After, string? Id);
}
