using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>The command <c>region transactions</c>.</summary>
internal static class TransactionsCommand
{
    public static Command Define(Verbs verbs)
    {
        var region = Parameters.Region();
        const string Description = "List open transactions and their locks. Exits with 6 if a shard has no majority.";
        return verbs.Create("transactions", Description, [region], async call =>
        {
            var target = Target.Region(call.Get(region));
            var view = await call.Api.Get(target.Route("transactions"));
            call.Printer.Result(view, () => Print(call.Printer, view));
            Warn("unreachable_shards", "The list may be incomplete, because these shards have not answered");
            Warn("stale_shards", "The list may be out of date, because these shards have no majority");

            void Warn(string field, string problem)
            {
                if (view.Items(field) is not [_, ..] shards)
                    return;
                call.Printer.Warn($"{problem}: {string.Join(", ", shards)}. See: smr status {target.Name}");
                call.Result = ExitCode.Unhealthy;
            }
        });
    }

    private static void Print(Printer printer, JsonNode view)
    {
        var (open, locks, commits) = (view.Items("open"), view.Number("locks"), view.Number("commits"));
        if (open.Count == 0)
        {
            printer.Line("No open transaction was found.");
            return;
        }

        var rest = open.Count < locks + commits ? $" Only the oldest {open.Count} are listed." : "";
        printer.Line($"Locks: {locks}. Unconfirmed commits: {commits}.{rest}");
        printer.Table(
            ["Transaction", "Phase", "Aggregate", "Shard", "Home", "Age"],
            open.Select(static part => new object?[]
            {
                part.Text("id"), part.Text("phase"), part.Text("aggregate"), part.Number("shard"),
                $"{part.Text("home_id")} of {part.Text("home_region")}",
                FormattableString.Invariant($"{part.Number("age_ms") / 1000.0:0.000} s"),
            }));
    }
}
