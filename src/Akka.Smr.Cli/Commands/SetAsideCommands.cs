using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands for the work that a region or a replicated actor has set aside.</summary>
internal static class SetAsideCommands
{
    public static Command List(Verbs verbs)
    {
        var region = Parameters.Region();
        const string Description = "List the work that waits for an operator, and the calls that fail. Exits with 6 if a shard is silent.";
        return verbs.Create("set-aside", Description, [region], async call =>
        {
            var view = await Read(call, Target.Region(call.Get(region)));
            call.Printer.Result(view, () => Print(call.Printer, [.. view.Items("work"), .. view.Items("failing_calls")]));
        });
    }

    public static Command Retry(Verbs verbs) =>
        Resolve(verbs, "retry-work", "Run work that is set aside once more.", "Scheduled for a retry", needsConfirmation: false);

    public static Command Discard(Verbs verbs) =>
        Resolve(verbs, "discard-work", "Delete set-aside work or failing calls. Needs confirmation.", "Discarded", needsConfirmation: true);

    public static Command OfActor(Verbs verbs) => new("work", "Resolve the set-aside work and the failing calls of a replicated actor.")
    {
        ResolveAll(verbs, "retry", "Run all work that is set aside once more.", "Scheduled for a retry", needsConfirmation: false),
        ResolveAll(verbs, "discard", "Delete all work that is set aside. Needs confirmation.", "Discarded", needsConfirmation: true),
        DiscardCall(verbs),
    };

    private static Command DiscardCall(Verbs verbs)
    {
        var group = Parameters.Group();
        var name = Parameters.Name("name", "The call's name, as the status shows it.");
        return verbs.Create("discard-call", "Give up a call that keeps failing. Needs confirmation.", [group, name], async call =>
        {
            await call.Confirm($"{call.Get(name)} will not be retried, and {call.Get(group)} will never get its answer.");
            var view = await call.Api.Post(Target.Group(call.Get(group)), "admin/discard-call", new { Name = call.Get(name) });
            if (view.Number("count") == 0)
                throw new CommandException(ExitCode.Refused, $"No such call is pending. See: smr status {call.Get(group)}");
            call.Printer.Result(view, () => call.Printer.Line("Discarded: 1."));
        });
    }

    private static Command ResolveAll(Verbs verbs, string verb, string description, string done, bool needsConfirmation)
    {
        var group = Parameters.Group();
        return verbs.Create(verb, description, [group], async call =>
        {
            if (needsConfirmation)
                await call.Confirm($"The handlers of {call.Get(group)} will never get the timers and results that are set aside.");
            var view = await call.Api.Post(Target.Group(call.Get(group)), $"admin/{verb}-work", new { });
            call.Printer.Result(view, () => call.Printer.Line($"{done}: {view.Number("count")}."));
        });
    }

    private static Command Resolve(Verbs verbs, string verb, string description, string done, bool needsConfirmation)
    {
        var region = Parameters.Region();
        var id = Parameters.Text("--aggregate", "id", "Only the work of this aggregate.").NotEmpty();
        var name = Parameters.Text("--name", "name", "Only the work with this name, as set-aside lists it.").NotEmpty();
        var all = Parameters.Flag("--all", "All work of the region.");
        return verbs.Create(verb, description, [region, id, name, all], async call =>
        {
            var target = Target.Region(call.Get(region));
            if (call.Get(all) == ((call.Get(id) ?? call.Get(name)) is not null))
                throw new CommandException(ExitCode.Usage, "Select the work either with --aggregate and --name, or with --all.");
            var view = await Read(call, target);
            var work = view.Items("work").FindAll(IsSelected);

            // A failing call is still retried, and may succeed, so the operator must choose each.
            var calls = needsConfirmation ? view.Items("failing_calls").FindAll(IsSelected) : [];
            if (call.Get(name) is not null)
                work.AddRange(calls);
            else if (calls.Count > 0)
                call.Printer.Warn($"Failing calls are discarded only with --name. Skipped: {calls.Count}.");

            // A new aggregate may have reused the id of an ended aggregate, so the operator must choose each late result.
            if (!needsConfirmation && call.Get(name) is null && work.RemoveAll(IsLate) is > 0 and var late)
                call.Printer.Warn($"Results of aggregates that have ended are retried only with --name. Skipped: {late}.");
            if (work.Count == 0 && !call.Get(all))
                throw new CommandException(ExitCode.Refused, $"No such work is set aside. See: smr region set-aside {target.Name}");
            if (needsConfirmation && work.Count > 0)
                await call.Confirm($"These timers, effects, calls and results will never run: {work.Count}.");
            var count = 0;
            foreach (var item in work)
            {
                var request = new { AggregateId = item.Text("aggregate_id"), Name = item.Text("name") };
                count += (await call.Api.Post(target, $"admin/{verb}", request)).Is("found") ? 1 : 0;
            }

            call.Printer.Result(new { Count = count }, () => call.Printer.Line($"{done}: {count}."));

            bool IsSelected(JsonNode item) => Has(item, "aggregate_id", id) && Has(item, "name", name);

            bool Has(JsonNode item, string field, Option<string?> filter) => call.Get(filter) is not { } text || item.Text(field) == text;
        });
    }

    private static bool IsLate(JsonNode item) => item.Text("name")!.StartsWith("late:", StringComparison.Ordinal);

    private static async Task<JsonNode> Read(Invocation call, Target target)
    {
        var view = await call.Api.Get(target.Route("set-aside"));
        if (view.Items("unreachable_shards") is [_, ..] shards)
        {
            call.Printer.Warn($"These shards have not answered: {string.Join(", ", shards)}. See: smr status {target.Name}");
            call.Result = ExitCode.Unhealthy;
        }

        return view;
    }

    private static void Print(Printer printer, List<JsonNode> work)
    {
        if (work.Count == 0)
        {
            printer.Line("No work is set aside.");
            return;
        }

        printer.Table(
            ["Aggregate", "Name", "Message", "Attempts", "Failed at", "Failure"],
            work.Select(static item => new object?[]
            {
                item.Text("aggregate_id"), item.Text("name"), item.Text("message_type"), item.Number("attempts"), item.Text("failed_at"),
                item.Text("failure"),
            }));
    }
}
